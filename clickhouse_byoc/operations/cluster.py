"""The Kubernetes API calls that operations need, with plain documents."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from functools import cached_property
from threading import Lock
from typing import TYPE_CHECKING, Any, cast
from urllib.parse import quote

import httpx2

from clickhouse_byoc.common.kubeconfig.api_errors import status_of, translate_errors
from clickhouse_byoc.common.kubeconfig.lightkube_clients import lightkube_client
from clickhouse_byoc.common.lines import stream_lines
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import GROUP, VERSION
from clickhouse_byoc.errors import (
    AlreadyExistsError,
    NotFoundError,
)
from clickhouse_byoc.operations.kube_client import Connection, connection_of

if TYPE_CHECKING:
    from lightkube import Client
    from lightkube.generic_resource import GenericGlobalResource, GenericNamespacedResource

    Resource = type[GenericNamespacedResource] | type[GenericGlobalResource]


MANAGER = "byoc"
REGISTRATION_LOCK = Lock()
EVERYWHERE = "*"
ALREADY_EXISTS = "AlreadyExists"


@dataclass(frozen=True, kw_only=True)
class Kind:
    group: str
    version: str
    name: str
    plural: str
    namespaced: bool = True
    command: str = ""

    @property
    def shown_by(self) -> str:
        """The subcommand of `byoc` that shows one object."""
        return self.command or f"{self.name.lower()} show"

    @property
    def api_version(self) -> str:
        return f"{self.group}/{self.version}" if self.group else self.version

    def with_type(self, document: Document) -> Document:
        """The items of a list have no apiVersion and kind."""
        return {"apiVersion": self.api_version, "kind": self.name, **document}

    def resource(self) -> Resource:
        """Returns the lightkube class, created once because duplicates in the core group fail."""
        from lightkube.core.resource_registry import resource_registry
        from lightkube.generic_resource import create_global_resource, create_namespaced_resource

        with REGISTRATION_LOCK:
            known: Any = resource_registry.get(self.api_version, self.name)
            if known is not None:
                return cast("Resource", known)
            create = create_namespaced_resource if self.namespaced else create_global_resource
            made: Resource = create(self.group, self.version, self.name, self.plural)
            return made


WAREHOUSE = Kind(group=GROUP, version=VERSION, name="Warehouse", plural="warehouses")
SERVICE = Kind(group=GROUP, version=VERSION, name="Service", plural="services")
BACKUP = Kind(group=GROUP, version=VERSION, name="Backup", plural="backups")
PIPE = Kind(group=GROUP, version=VERSION, name="Pipe", plural="pipes")
ACCESS_REQUEST = Kind(
    group=GROUP,
    version=VERSION,
    name="AccessRequest",
    plural="accessrequests",
    command="access sessions",
)
ACCESS_POLICY = Kind(group=GROUP, version=VERSION, name="AccessPolicy", plural="accesspolicies")
CLIENT_SERVICE = Kind(group="", version="v1", name="Service", plural="services")
POD = Kind(group="", version="v1", name="Pod", plural="pods")
CONFIG_MAP = Kind(group="", version="v1", name="ConfigMap", plural="configmaps")
SECRET = Kind(group="", version="v1", name="Secret", plural="secrets")
CLAIM = Kind(group="", version="v1", name="PersistentVolumeClaim", plural="persistentvolumeclaims")
EVENT = Kind(group="", version="v1", name="Event", plural="events")
NODE = Kind(group="", version="v1", name="Node", plural="nodes", namespaced=False)
DEPLOYMENT = Kind(group="apps", version="v1", name="Deployment", plural="deployments")
STATEFUL_SET = Kind(group="apps", version="v1", name="StatefulSet", plural="statefulsets")
DAEMON_SET = Kind(group="apps", version="v1", name="DaemonSet", plural="daemonsets")


class Cluster:
    after_patch: Callable[[Document, Document], None] | None = None
    """It gets each merge patch with the changed object."""

    def __init__(
        self, client: Client | Connection, headers: Sequence[tuple[str, str]] = ()
    ) -> None:
        """`headers` are sent with every request."""
        self.connection = client if isinstance(client, Connection) else connection_of(client)
        self._headers = httpx2.Headers(list(headers))
        self.connection.requests.headers.update(self._headers)

    def acting_as(self, user: str, groups: Sequence[str] = ()) -> Cluster:
        """The same cluster as another user. The API server logs both, and requires the permission
        to impersonate."""
        headers = [("Impersonate-User", user), *(("Impersonate-Group", each) for each in groups)]
        return Cluster(replace(self.connection, requests=self.connection.new_client()), headers)

    def dry_run(self) -> Cluster:
        """Returns this cluster in dry-run mode: creates and patches are checked, not stored."""
        return Cluster(replace(self.connection, dry_run=True), self._headers.multi_items())

    @cached_property
    def client(self) -> Client:
        """Returns a client for programs that need lightkube's typed objects."""
        return lightkube_client(
            self.connection.access,
            headers=self._headers.multi_items(),
            field_manager=MANAGER,
            dry_run=self.connection.dry_run,
        )

    @property
    def server(self) -> str:
        return self.connection.context.server

    def address(self) -> Document:
        """Returns the cluster's section of a kubeconfig for someone else. It has the certificate
        itself instead of a file, and no proxy, whose URL can hold the caller's password."""
        section = self.connection.context.portable_cluster()
        return {name: value for name, value in section.items() if name != "proxy-url"}

    def user(self) -> str:
        """The name by which the API server knows the caller."""
        asked = {"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"}
        with translate_errors("read your user name"), self.http() as client:
            answer = client.post("/apis/authentication.k8s.io/v1/selfsubjectreviews", json=asked)
            answer.raise_for_status()
            return str(answer.json()["status"]["userInfo"]["username"])

    def version(self) -> str:
        """The API server's version. Also the cheapest way to check that it responds."""
        with translate_errors("read the cluster's version"):
            answer = self.http().get("/version")
            answer.raise_for_status()
            return str(answer.json()["gitVersion"])

    def get(self, kind: Kind, name: str, namespace: str | None = None) -> Document:
        with translate_errors(f"read {kind.name} {name}"):
            return self._send("GET", self._object_path(kind, name, namespace))

    def find(self, kind: Kind, name: str, namespace: str | None = None) -> Document | None:
        try:
            return self.get(kind, name, namespace)
        except NotFoundError:
            return None

    def list(
        self,
        kind: Kind,
        namespace: str | None = None,
        *,
        labels: Mapping[str, str] | None = None,
        fields: Mapping[str, str] | None = None,
    ) -> list[Document]:
        selectors = {"labelSelector": labels, "fieldSelector": fields}
        params = {name: selector(pairs) for name, pairs in selectors.items() if pairs}
        with translate_errors(f"list {kind.plural}"):
            found = self._send("GET", self._path(kind, namespace), params=params)
            return [kind.with_type(item) for item in found["items"]]

    def create(self, kind: Kind, document: Document) -> Document:
        name, namespace = document["metadata"]["name"], document["metadata"]["namespace"]
        with translate_errors(f"create {kind.name} {name}"):
            try:
                return self._write("POST", self._path(kind, namespace), kind.with_type(document))
            except httpx2.HTTPStatusError as error:
                if status_of(error).get("reason") != ALREADY_EXISTS:
                    raise
                raise AlreadyExistsError(
                    f"The {kind.name.lower()} {name} already exists.", "Choose another name."
                ) from error

    def patch(self, kind: Kind, name: str, namespace: str, change: Document) -> Document:
        """Applies a merge patch."""
        with translate_errors(f"change {kind.name} {name}"):
            path = self._object_path(kind, name, namespace)
            changed = self._write("PATCH", path, change, "application/merge-patch+json")
        if self.after_patch:
            self.after_patch(change, changed)
        return changed

    def replace_spec(self, kind: Kind, metadata: Document, old: Document, new: Document) -> None:
        """Fails if the spec is no longer `old`."""
        name, namespace = metadata["name"], metadata["namespace"]
        steps = [
            {"op": "test", "path": "/spec", "value": old},
            {"op": "replace", "path": "/spec", "value": new},
        ]
        with translate_errors(f"change {kind.name} {name}"):
            path = self._object_path(kind, name, namespace)
            self._write("PATCH", path, steps, "application/json-patch+json")

    def delete(self, kind: Kind, name: str, namespace: str) -> None:
        with translate_errors(f"delete {kind.name} {name}"):
            path = self._object_path(kind, name, namespace)
            self._send("DELETE", path, params={"propagationPolicy": "Background"})

    def logs(
        self,
        pod: str,
        namespace: str,
        *,
        container: str,
        tail: int | None = None,
        since: timedelta | None = None,
        timestamps: bool = False,
        follow: bool,
    ) -> Iterator[str]:
        """Yields lines as they arrive, without a read timeout."""
        path = f"/api/v1/namespaces/{namespace}/pods/{pod}/log"
        params = {"container": container, "follow": str(follow).lower()}
        params |= {"tailLines": str(tail)} if tail is not None else {}
        params |= {"sinceSeconds": str(int(since.total_seconds()))} if since else {}
        params |= {"timestamps": "true"} if timestamps else {}
        with (
            translate_errors(f"read the log of {pod}"),
            self.http() as client,
            client.stream("GET", path, params=params) as response,
        ):
            if response.is_error:
                response.read()
            response.raise_for_status()
            yield from stream_lines(response.iter_text())

    def http(self) -> httpx2.Client:
        """A client for other requests to the API server, with the same identity."""
        client = self.connection.new_client(httpx2.Timeout(10, read=None))
        client.headers.update(self._headers)
        return client

    def start_with(self, token: str) -> None:
        """The kubeconfig's command then runs only when the API server rejects this token."""
        self.connection.access.start_with(token)

    def _path(self, kind: Kind, namespace: str | None) -> str:
        root = f"/{'apis' if kind.group else 'api'}/{kind.api_version}"
        if not kind.namespaced or namespace == EVERYWHERE:
            return f"{root}/{kind.plural}"
        name = self.connection.context.namespace if namespace is None else namespace
        return f"{root}/namespaces/{name}/{kind.plural}"

    def _object_path(self, kind: Kind, name: str, namespace: str | None) -> str:
        """In a URL, a name such as `a/status` or `a#1` would lead to the object `a`."""
        if name in ("", ".", "..") or "/" in name or "%" in name or not name.isprintable():
            raise NotFoundError(f"There is no {kind.name.lower()} {name!r}.")
        return f"{self._path(kind, namespace)}/{quote(name, safe=':')}"

    def _write(
        self, method: str, path: str, body: object, content_type: str = "application/json"
    ) -> Document:
        params = {"fieldManager": MANAGER} | ({"dryRun": "All"} if self.connection.dry_run else {})
        headers = {"Content-Type": content_type}
        return self._send(method, path, params=params, headers=headers, json=body)

    def _send(self, method: str, path: str, **options: Any) -> Document:
        response = self.connection.requests.request(method, path, **options)
        document: Document = response.raise_for_status().json()
        return document


def selector(pairs: Mapping[str, str]) -> str:
    return ",".join(f"{key}={value}" for key, value in pairs.items())
