"""The few Kubernetes API calls that the controller needs, with plain documents."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import datetime, timedelta
from typing import Any

import httpx2
from lightkube import AsyncClient, Client
from lightkube.core.exceptions import ApiError
from lightkube.core.resource import api_info
from lightkube.generic_resource import GenericNamespacedResource, create_namespaced_resource
from lightkube.models.authentication_v1 import TokenRequestSpec
from lightkube.models.meta_v1 import ObjectMeta, Status
from lightkube.resources.core_v1 import ServiceAccountToken
from lightkube.types import CascadeType, PatchType

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.common.kubeconfig.lightkube_clients import access_of
from clickhouse_byoc.common.kubeconfig.transport import http_client
from clickhouse_byoc.common.lines import split_lines
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import GROUP, MANAGER, VERSION
from clickhouse_byoc.controller.kubernetes.indexes import terms_of
from clickhouse_byoc.object_cache.object_store import Term

Resource = type[GenericNamespacedResource]

WAREHOUSE, SERVICE = f"{GROUP}/Warehouse", f"{GROUP}/Service"
BACKUP, PIPE = f"{GROUP}/Backup", f"{GROUP}/Pipe"
ACCESS_REQUEST, ACCESS_POLICY = f"{GROUP}/AccessRequest", f"{GROUP}/AccessPolicy"
RBAC = "rbac.authorization.k8s.io"
NOT_FOUND, CONFLICT = 404, 409


class KubeError(ClusterError):
    """A request to the API server failed."""


KINDS: Mapping[str, tuple[str, str, str]] = {
    "StatefulSet": ("apps", "v1", "statefulsets"),
    "PodDisruptionBudget": ("policy", "v1", "poddisruptionbudgets"),
    "NetworkPolicy": ("networking.k8s.io", "v1", "networkpolicies"),
    "Pod": ("", "v1", "pods"),
    "ConfigMap": ("", "v1", "configmaps"),
    "Secret": ("", "v1", "secrets"),
    "Service": ("", "v1", "services"),
    "PersistentVolumeClaim": ("", "v1", "persistentvolumeclaims"),
    "Event": ("", "v1", "events"),
    "ServiceAccount": ("", "v1", "serviceaccounts"),
    "Role": (RBAC, "v1", "roles"),
    "RoleBinding": (RBAC, "v1", "rolebindings"),
    WAREHOUSE: (GROUP, VERSION, "warehouses"),
    SERVICE: (GROUP, VERSION, "services"),
    BACKUP: (GROUP, VERSION, "backups"),
    PIPE: (GROUP, VERSION, "pipes"),
    ACCESS_REQUEST: (GROUP, VERSION, "accessrequests"),
    ACCESS_POLICY: (GROUP, VERSION, "accesspolicies"),
}
"""Group, version and plural."""


def resource(group: str, version: str, kind: str, plural: str) -> Resource:
    made: Resource = create_namespaced_resource(group, version, kind, plural)
    return made


def url_of(kind: str, namespace: str) -> str:
    group, version, plural = KINDS[kind]
    root = f"/apis/{group}/{version}" if group else f"/api/{version}"
    return f"{root}/namespaces/{namespace}/{plural}"


PAGE_SIZE = 100
RESOURCES: Mapping[str, Resource] = {
    kind: resource(group, version, kind.rpartition("/")[2], plural)
    for kind, (group, version, plural) in KINDS.items()
}


class KubeClient:
    def __init__(self, client: Client) -> None:
        self.client = client
        # lightkube prepares a class on first use, which is not thread-safe.
        Status.from_dict({})

    def find(self, kind: str, namespace: str, name: str) -> Document | None:
        try:
            with translate_errors(f"read {kind} {namespace}/{name}"):
                return dict(self.client.get(RESOURCES[kind], name, namespace=namespace))
        except KubeNotFoundError:
            return None

    def read(self, kind: str, namespace: str, name: str) -> Document | None:
        """Works like `find`, but includes the fields that a cache leaves out."""
        return self.find(kind, namespace, name)

    def list(self, kind: str, namespace: str, labels: Mapping[str, str]) -> list[Document]:
        with translate_errors(f"list {kind} in {namespace}"):
            found = self.client.list(RESOURCES[kind], namespace=namespace, labels=dict(labels))
            return [with_kind(item, kind) for item in found]

    def look_up(self, kind: str, namespace: str, term: Term) -> Sequence[Document]:
        """Finds objects of our own kinds. A cache answers without reading the other objects."""
        return [each for each in self.list(kind, namespace, {}) if term in terms_of(each)]

    def stream(self, kind: str, namespace: str) -> Iterator[Document]:
        """Reads page by page, so memory does not grow with the number of objects."""
        with translate_errors(f"list {kind} in {namespace}"):
            found = self.client.list(RESOURCES[kind], namespace=namespace, chunk_size=PAGE_SIZE)
            yield from (with_kind(item, kind) for item in found)

    def names_with_events(self, kind: str, namespace: str, reasons: Sequence[str]) -> set[str]:
        """Names of objects that have a stored event with one of these reasons."""
        return {
            dict(event)["involvedObject"]["name"]
            for reason in reasons
            for event in self.events(namespace, {"involvedObject.kind": kind, "reason": reason})
        }

    def events(self, namespace: str, fields: Mapping[str, str]) -> Sequence[Document]:
        with translate_errors(f"list events in {namespace}"):
            found = self.client.list(RESOURCES["Event"], namespace=namespace, fields=dict(fields))
            return [with_kind(event, "Event") for event in found]

    def log(
        self, namespace: str, pod: str, container: str, *, lines: int, previous: bool
    ) -> Sequence[str]:
        """The last lines. lightkube's own method cannot ask for the previous container."""
        params = {
            "container": container,
            "tailLines": str(lines),
            "previous": str(previous).lower(),
        }
        with (
            translate_errors(f"read the log of {namespace}/{pod}"),
            connection_for(self.client) as http,
        ):
            answer = http.get(f"{url_of('Pod', namespace)}/{pod}/log", params=params)
            return split_lines(answer.raise_for_status().text)

    def refresh_cache(self, kind: str, namespace: str, labels: Mapping[str, str]) -> bool:
        """Ensure that later reads of these are no older than this call; False if there is no
        cache."""
        return False

    def refresh_object(self, kind: str, namespace: str, name: str) -> None:
        """Works like `refresh_cache`, for one object."""

    # Each write returns the resulting object.

    def apply(self, document: Document) -> Document:
        """Server-side apply: we own exactly the fields in the document."""
        meta = document["metadata"]
        made = RESOURCES[kind_of(document)].from_dict(document)
        with translate_errors(f"apply {document['kind']} {meta['namespace']}/{meta['name']}"):
            return dict(self.client.apply(made, field_manager=MANAGER, force=True))

    def create(self, document: Document) -> Document:
        meta = document["metadata"]
        made = RESOURCES[kind_of(document)].from_dict(document)
        what = meta.get("name") or meta.get("generateName")
        with translate_errors(f"create {document['kind']} {meta['namespace']}/{what}"):
            return dict(self.client.create(made, field_manager=MANAGER))

    def patch(self, kind: str, namespace: str, name: str, change: Document) -> Document:
        with translate_errors(f"update {kind} {namespace}/{name}"):
            changed = self.client.patch(
                RESOURCES[kind], name, change, namespace=namespace, patch_type=PatchType.MERGE
            )
            return dict(changed)

    def patch_status(self, kind: str, namespace: str, name: str, status: Document) -> Document:
        with translate_errors(f"update the status of {kind} {namespace}/{name}"):
            changed = self.client.patch(
                RESOURCES[kind].Status,
                name,
                {"status": status},
                namespace=namespace,
                patch_type=PatchType.MERGE,
            )
            return dict(changed)

    def delete(self, kind: str, namespace: str, name: str, grace_s: int | None = None) -> None:
        try:
            with translate_errors(f"delete {kind} {namespace}/{name}"):
                self.client.delete(
                    RESOURCES[kind],
                    name,
                    namespace=namespace,
                    grace_period=grace_s,
                    cascade=CascadeType.BACKGROUND,
                )
        except KubeNotFoundError:
            return

    def request_token(
        self, namespace: str, account: str, lifetime: timedelta
    ) -> tuple[str, datetime]:
        """A token of a service account, and when it expires. The API server may shorten it."""
        seconds = int(lifetime.total_seconds())
        spec = TokenRequestSpec(expirationSeconds=seconds)
        asked = ServiceAccountToken(metadata=ObjectMeta(), spec=spec)
        with translate_errors(f"request a token for {namespace}/{account}"):
            status: Any = self.client.create(asked, account, namespace=namespace).status
        return status.token, status.expirationTimestamp

    def exists(self, document: Document) -> bool:
        meta = document["metadata"]
        found = self.find(kind_of(document), meta["namespace"], meta["name"])
        return found is not None and "deletionTimestamp" not in found["metadata"]

    def outdated_documents(self, documents: Sequence[Document]) -> Iterator[Document]:
        """Yields the documents that are missing in the cluster or differ from it."""
        for document in documents:
            meta = document["metadata"]
            current = self.find(kind_of(document), meta["namespace"], meta["name"])
            if current is None or not contains(current, document):
                yield document


class KubeNotFoundError(KubeError):
    pass


class KubeConflictError(KubeError):
    """The object was changed by someone else since it was read."""


ERRORS_BY_STATUS: Mapping[int, type[KubeError]] = {
    NOT_FOUND: KubeNotFoundError,
    CONFLICT: KubeConflictError,
}


@contextmanager
def translate_errors(doing: str) -> Iterator[None]:
    try:
        yield
    except ApiError as error:
        kind = ERRORS_BY_STATUS.get(error.status.code or 0, KubeError)
        raise kind(f"could not {doing}: {error.status.message}") from error
    except httpx2.HTTPError as error:
        raise KubeError(f"could not {doing}: {error or type(error).__name__}") from error


def connection_for(client: Client | AsyncClient) -> httpx2.Client:
    """A separate connection pool, with the same server and credentials."""
    return http_client(access_of(client.config))


def kind_of(document: Document) -> str:
    group = document["apiVersion"].partition("/")[0]
    return f"{group}/{document['kind']}" if group == GROUP else str(document["kind"])


def contains(current: Any, wanted: Any) -> bool:
    """Fields that the API server adds do not count as differences."""
    if isinstance(wanted, Mapping):
        return isinstance(current, Mapping) and all(
            name in current and contains(current[name], value) for name, value in wanted.items()
        )
    if isinstance(wanted, list):
        return (
            isinstance(current, list)
            and len(current) == len(wanted)
            and all(contains(ours, theirs) for ours, theirs in zip(current, wanted, strict=True))
        )
    return bool(current == wanted)


def with_kind(item: Mapping[str, Any], kind: str) -> Document:
    """Adds the two fields that the items of a list lack, unless they are custom resources."""
    resource = api_info(RESOURCES[kind]).resource
    return {"apiVersion": resource.api_version, "kind": resource.kind, **item}
