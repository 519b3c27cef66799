"""The Kubernetes API calls that operations need, with plain documents."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta
from itertools import filterfalse
from pathlib import Path
from threading import Lock
from typing import Any, cast

import httpx
from lightkube import Client
from lightkube.core.exceptions import ApiError, ConfigError
from lightkube.core.resource_registry import resource_registry
from lightkube.generic_resource import (
    GenericGlobalResource,
    GenericNamespacedResource,
    create_global_resource,
    create_namespaced_resource,
)
from lightkube.types import CascadeType, PatchType

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import GROUP, VERSION
from clickhouse_byoc.errors import (
    AlreadyExistsError,
    ChangedMeanwhileError,
    ForbiddenError,
    InvalidRequestError,
    NotFoundError,
    OperationError,
    UnreachableError,
)
from clickhouse_byoc.operations.kube_client import accept_older_certificates, create_client

Resource = type[GenericNamespacedResource] | type[GenericGlobalResource]

MANAGER = "byoc"
REGISTERING = Lock()
TIMEOUT = httpx.Timeout(10, connect=5)
EVERYWHERE = "*"
NO_FIELD = "<nil>"
UNAUTHORIZED, FORBIDDEN, NOT_FOUND, CONFLICT, INVALID = 401, 403, 404, 409, 422
ALREADY_EXISTS = "AlreadyExists"
POLICY_DENIAL = "denied request: "
NOISE = re.compile("some validation rules were not checked|RFC 1123")
"""Causes that come with a clearer one."""
FRAMING = re.compile(rf'^(Invalid value: ("(object|array|string|integer)": )?|.* {POLICY_DENIAL})')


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

    def resource(self) -> Resource:
        """Created once per process: the client library rejects duplicates in the core group."""
        version = f"{self.group}/{self.version}" if self.group else self.version
        with REGISTERING:
            known: Any = resource_registry.get(version, self.name)
            if known is not None:
                return cast("Resource", known)
            create = create_namespaced_resource if self.namespaced else create_global_resource
            made: Resource = create(self.group, self.version, self.name, self.plural)
            return made


WAREHOUSE = Kind(group=GROUP, version=VERSION, name="Warehouse", plural="warehouses")
SERVICE = Kind(group=GROUP, version=VERSION, name="Service", plural="services")
BACKUP = Kind(group=GROUP, version=VERSION, name="Backup", plural="backups")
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
EVENT = Kind(group="", version="v1", name="Event", plural="events")
NODE = Kind(group="", version="v1", name="Node", plural="nodes", namespaced=False)
DEPLOYMENT = Kind(group="apps", version="v1", name="Deployment", plural="deployments")
STATEFUL_SET = Kind(group="apps", version="v1", name="StatefulSet", plural="statefulsets")
DAEMON_SET = Kind(group="apps", version="v1", name="DaemonSet", plural="daemonsets")


class Cluster:
    def __init__(self, client: Client, headers: Sequence[tuple[str, str]] = ()) -> None:
        """`headers` are sent with every request."""
        self._client = client
        self._headers = httpx.Headers(list(headers))
        if headers:
            self._requests.headers.update(self._headers)

    def acting_as(self, user: str, groups: Sequence[str] = ()) -> Cluster:
        """The same cluster as another user. The API server logs both, and requires the permission
        to impersonate."""
        made = create_client(config=self._client.config, timeout=TIMEOUT, field_manager=MANAGER)
        headers = [("Impersonate-User", user), *(("Impersonate-Group", each) for each in groups)]
        return Cluster(made, headers)

    @property
    def client(self) -> Client:
        return self._client

    @property
    def server(self) -> str:
        return str(self._client.config.cluster.server)

    def address(self) -> Document:
        """The cluster's section in a kubeconfig, with the certificate itself instead of a file."""
        config = self._client.config
        found = config.cluster
        if found.certificate_auth_data:
            authority = {"certificate-authority-data": found.certificate_auth_data}
        elif found.certificate_auth:
            content = Path(config.abs_file(found.certificate_auth)).read_bytes()
            authority = {"certificate-authority-data": base64.b64encode(content).decode()}
        else:
            authority = {}
        return {"server": str(found.server), **authority}

    def user(self) -> str:
        """The name by which the API server knows the caller."""
        asked = {"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"}
        with translated("read your user name"), self.http() as client:
            answer = client.post("/apis/authentication.k8s.io/v1/selfsubjectreviews", json=asked)
            answer.raise_for_status()
            return str(answer.json()["status"]["userInfo"]["username"])

    def version(self) -> str:
        """The API server's version. Also the cheapest way to check that it responds."""
        with translated("read the cluster's version"):
            answer = self.http().get("/version")
            answer.raise_for_status()
            return str(answer.json()["gitVersion"])

    def get(self, kind: Kind, name: str, namespace: str | None = None) -> Document:
        with translated(f"read {kind.name} {name}"):
            where = {"namespace": namespace} if kind.namespaced else {}
            found: Any = self._client.get(kind.resource(), name, **where)
            return dict(found)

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
        with translated(f"list {kind.plural}"):
            where: dict[str, Any] = {"namespace": namespace} if kind.namespaced else {}
            where |= {"labels": dict(labels)} if labels else {}
            where |= {"fields": dict(fields)} if fields else {}
            found: Any = self._client.list(kind.resource(), **where)
            return [dict(item) for item in found]

    def create(self, kind: Kind, document: Document) -> Document:
        name, namespace = document["metadata"]["name"], document["metadata"]["namespace"]
        with translated(f"create {kind.name} {name}"):
            made: Any = kind.resource().from_dict(document)
            try:
                return dict(self._client.create(made, namespace=namespace, field_manager=MANAGER))
            except ApiError as error:
                if error.status.reason != ALREADY_EXISTS:
                    raise
                raise AlreadyExistsError(
                    f"The {kind.name.lower()} {name} already exists.", "Choose another name."
                ) from error

    def patch(self, kind: Kind, name: str, namespace: str, change: Document) -> Document:
        """Applies a merge patch."""
        with translated(f"change {kind.name} {name}"):
            resource: Any = kind.resource()
            changed: Any = self._client.patch(
                resource,
                name,
                change,
                namespace=namespace,
                patch_type=PatchType.MERGE,
                field_manager=MANAGER,
            )
            return dict(changed)

    def delete(self, kind: Kind, name: str, namespace: str) -> None:
        with translated(f"delete {kind.name} {name}"):
            resource: Any = kind.resource()
            self._client.delete(resource, name, namespace=namespace, cascade=CascadeType.BACKGROUND)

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
            translated(f"read the log of {pod}"),
            self.http() as client,
            client.stream("GET", path, params=params) as response,
        ):
            if response.is_error:
                response.read()
            response.raise_for_status()
            yield from response.iter_lines()

    def http(self) -> httpx.Client:
        """A client for other requests to the API server, with the same identity."""
        from lightkube.config import client_adapter

        params = client_adapter.ConnectionParams(timeout=httpx.Timeout(10, read=None))
        client = client_adapter.Client(self._client.config, params)
        accept_older_certificates(client)
        client.headers.update(self._headers)
        if self.auth is not None:
            client.auth = self.auth
        return client

    @property
    def auth(self) -> httpx.Auth | None:
        """Reuses the token of other requests, since creating one takes longer than a request."""
        return getattr(self._requests, "auth", None)

    def start_with(self, token: str) -> None:
        """The kubeconfig's command then runs only when the API server rejects this token."""
        self._requests.auth._last_bearer = f"Bearer {token}"  # lightkube has no public way

    @property
    def _requests(self) -> Any:
        """The HTTP client inside lightkube's."""
        return getattr(getattr(self._client, "_client", None), "_client", None)


@contextmanager
def translated(doing: str) -> Iterator[None]:
    """Converts API and connection errors to OperationError."""
    try:
        yield
    except ApiError as error:
        if error.status.code == FORBIDDEN and POLICY_DENIAL in (error.status.message or ""):
            raise ForbiddenError(f"Cannot {doing}: {message_of(error)}") from error
        raise refusal(doing, error.status.code or 0, message_of(error)) from error
    except httpx.HTTPStatusError as error:
        raise refusal(doing, error.response.status_code, status_message(error)) from error
    except httpx.HTTPError as error:
        raise UnreachableError(
            f"Cannot {doing}: the API server does not respond ({error or type(error).__name__}).",
            "Check the network path to the cluster. For the local cloud, use `byoc local status`.",
        ) from error
    except ConfigError as error:
        raise OperationError(f"Cannot {doing}: {error}", "Check the kubeconfig.") from error


def message_of(error: ApiError) -> str:
    """One line per invalid field, if the API server lists them."""
    details: Any = error.status.details
    causes = getattr(details, "causes", None) or ()
    lines = [plain_cause(cause.field or NO_FIELD, cause.message or "") for cause in causes]
    return "\n  ".join(filterfalse(NOISE.search, lines)) or error.status.message or ""


def plain_cause(field: str, message: str) -> str:
    """Without the API server's wording around our own rules."""
    text = FRAMING.sub("", message).replace(f"{field} in body ", "")
    name = "" if field in (NO_FIELD, "spec") else field.removeprefix("spec.")
    return f"{name}: {text}" if name else text


def status_message(error: httpx.HTTPStatusError) -> str:
    try:
        return str(error.response.json()["message"])
    except (ValueError, KeyError, TypeError):
        return error.response.reason_phrase


def refusal(doing: str, code: int, message: str) -> OperationError:
    text = f"Cannot {doing}: {message}"
    if code == NOT_FOUND:
        return NotFoundError(text, "Check that the deployment is complete: `byoc status`.")
    if code == INVALID:
        return InvalidRequestError(text)
    if code == CONFLICT:
        return ChangedMeanwhileError(text, "It was changed at the same time. Try again.")
    if code == UNAUTHORIZED:
        return OperationError(
            text, "The cluster does not recognize your identity. Check your credentials."
        )
    if code == FORBIDDEN:
        return OperationError(text, "Your role lacks this permission.")
    return OperationError(text)
