"""Reads the cluster of a stack file with the caller's own kubeconfig."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import httpx

from clickhouse_byoc.common.kubeconfig import open_http, select_context
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import ForbiddenError, OperationError, UnreachableError
from clickhouse_byoc.infra.environment import Environment

TIMEOUT_S = 20
PAGE_SIZE = 500
REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"


@dataclass(frozen=True)
class Api:
    """All methods raise OperationError."""

    http: httpx.Client

    def find(self, path: str, **query: Any) -> Document | None:
        answer = self.send("GET", path, params=query)
        return None if answer.status_code == httpx.codes.NOT_FOUND else dict(answer.json())

    def list(self, path: str, **query: Any) -> Iterator[Document]:
        """Yields nothing for a kind that the cluster does not have."""
        query["limit"] = PAGE_SIZE
        while page := self.find(path, **query):
            yield from page["items"]
            query["continue"] = page["metadata"].get("continue")
            if not query["continue"]:
                return

    def allows(self, **attributes: str) -> bool:
        review = {"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview"}
        body = review | {"spec": {"resourceAttributes": attributes}}
        return bool(self.send("POST", REVIEWS, json=body).json()["status"]["allowed"])

    def send(self, method: str, path: str, **options: Any) -> httpx.Response:
        try:
            answer = self.http.request(method, path, timeout=TIMEOUT_S, **options)
        except httpx.HTTPError as error:
            raise UnreachableError(
                f"The API server at {self.http.base_url} does not answer: {error}.",
                "Check that `kubectl get nodes` works with the context in byoc:cluster.context.",
            ) from error
        if answer.is_success or answer.status_code == httpx.codes.NOT_FOUND:
            return answer
        is_denied = answer.status_code in (httpx.codes.UNAUTHORIZED, httpx.codes.FORBIDDEN)
        raise (ForbiddenError if is_denied else OperationError)(
            f"The API server refuses to {method} {path}: {answer.reason_phrase}.",
            "Use the context of an administrator of the cluster." if is_denied else "Try again.",
        )


@contextmanager
def open_api(context: str, environment: Environment) -> Iterator[Api]:
    with open_http(select_context(environment, context=context), environment) as http:
        yield Api(http)
