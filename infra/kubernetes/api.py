"""Reads the cluster of a stack file with the caller's own kubeconfig."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass

import httpx2

from clickhouse_byoc.common.kubeconfig import open_http, select_context
from clickhouse_byoc.common.kubeconfig.api_errors import Remedies, translate_errors
from clickhouse_byoc.common.kubeconfig.paging import list_pages
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import NotFoundError
from clickhouse_byoc.infra.environment import Environment

TIMEOUT_S = 20
PAGE_SIZE = 500
REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
AS_ADMINISTRATOR = "Use the context of an administrator of the cluster."
REMEDIES = Remedies(
    unreachable="Check that `kubectl get nodes` works with the context in byoc:cluster.context.",
    unauthorized=AS_ADMINISTRATOR,
    forbidden=AS_ADMINISTRATOR,
)


@dataclass(frozen=True)
class Api:
    """All methods raise OperationError."""

    http: httpx2.Client

    def find(self, path: str) -> Document | None:
        try:
            with translate_errors(f"read {path}", REMEDIES):
                return dict(self.http.get(path, timeout=TIMEOUT_S).raise_for_status().json())
        except NotFoundError:
            return None

    def list(self, path: str, **query: str) -> Iterator[Document]:
        """Yields nothing for a kind that the cluster does not have."""
        with suppress(NotFoundError), translate_errors(f"list {path}", REMEDIES):
            for page in list_pages(self.http, path, query, size=PAGE_SIZE, timeout_s=TIMEOUT_S):
                yield from page["items"]

    def allows(self, **attributes: str) -> bool:
        review = {"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview"}
        body = review | {"spec": {"resourceAttributes": attributes}}
        with translate_errors("check your permissions", REMEDIES):
            answer = self.http.post(REVIEWS, json=body, timeout=TIMEOUT_S).raise_for_status()
            return bool(answer.json()["status"]["allowed"])


@contextmanager
def open_api(context: str, environment: Environment) -> Iterator[Api]:
    with open_http(select_context(environment, context=context), environment) as http:
        yield Api(http)
