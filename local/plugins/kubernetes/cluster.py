"""Objects of one cluster: apply, read and delete them."""

from __future__ import annotations

from dataclasses import dataclass

from clickhouse_byoc.local.plugins.kubernetes.annotations import PATCH_FORCE, is_set
from clickhouse_byoc.local.plugins.kubernetes.client import JSON_PATCH, Answer, ApiError, Client
from clickhouse_byoc.local.plugins.kubernetes.comparing import with_data
from clickhouse_byoc.local.plugins.kubernetes.discovery import (
    Discovery,
    ObjectKind,
    UnknownKindError,
)
from clickhouse_byoc.local.plugins.kubernetes.identity import ObjectName
from clickhouse_byoc.local.plugins.kubernetes.managed_fields import transfer_ownership
from clickhouse_byoc.local.plugins.provider import PluginError, Props

CREATOR = "pulumi-kubernetes"
"""The field manager of creations. The first update hands its fields to the resource's own."""
CONFLICT = 409
HAND_OVER_TRIES = 5


@dataclass(frozen=True, kw_only=True)
class Settings:
    """The settings of the provider resource."""

    namespace: str | None = None
    force: bool = False
    mutable_kinds: frozenset[str] = frozenset()
    delete_unreachable: bool = False
    show_warnings: bool = True


class FieldConflictError(PluginError):
    """Others own fields that the program sets."""


class Cluster:
    def __init__(self, client: Client, settings: Settings) -> None:
        self.client = client
        self.settings = settings
        self.given_up = False
        """Whether the cluster was unreachable once while `delete_unreachable` is on."""
        self.discovery = Discovery(client)
        self.default_namespace = settings.namespace or client.access.namespace

    def create(self, inputs: Props, *, dry_run: bool = False) -> Answer:
        """Refused with 409 where an object of the name exists; ApiError 404 where the namespace is
        missing, UnknownKindError where the kind is."""
        metadata = inputs["metadata"]
        endpoint = self.discovery.endpoint(kind_of(inputs))
        path = endpoint.path(metadata.get("namespace", self.default_namespace))
        query = {"fieldManager": CREATOR, "fieldValidation": "Strict"}
        query |= {"dryRun": "All"} if dry_run else {}
        return self.client.create(path, request_body(inputs), query)

    def apply(self, inputs: Props, live: Props, manager: str, *, dry_run: bool = False) -> Answer:
        """Server-side apply over an object that exists."""
        taken = transfer_ownership(live, manager)
        if taken is not None and not dry_run:
            self._hand_over(inputs, live, manager)
        force = (
            self.settings.force or is_set(inputs, PATCH_FORCE) or (dry_run and taken is not None)
        )
        query = {"fieldManager": manager, "fieldValidation": "Strict"}
        query |= {"force": "true"} if force else {}
        query |= {"dryRun": "All"} if dry_run else {}
        try:
            return self.client.apply(self._path(inputs), request_body(inputs), query)
        except ApiError as error:
            conflicts = field_conflicts(error)
            if not conflicts:
                raise
            owned = ", ".join(f"{field} ({owner})" for field, owner in sorted(conflicts.items()))
            raise FieldConflictError(
                f"others own fields that the program sets: {owned}. To take them over, set "
                f"enablePatchForce on the provider or the annotation {PATCH_FORCE} on the object"
            ) from error

    def _hand_over(self, inputs: Props, live: Props, manager: str) -> None:
        """Controllers write to the object at any time, so it is read again after a conflict."""
        path = self._path(inputs)
        for left in reversed(range(HAND_OVER_TRIES)):
            taken = transfer_ownership(live, manager)
            if taken is None:
                return
            version = live["metadata"]["resourceVersion"]
            patch = [
                {"op": "replace", "path": "/metadata/managedFields", "value": taken},
                {"op": "replace", "path": "/metadata/resourceVersion", "value": version},
            ]
            try:
                self.client.request("PATCH", path, body=patch, content_type=JSON_PATCH)
                return
            except ApiError as error:
                if error.code != CONFLICT or not left:
                    raise
            live = self.client.get(path)

    def _path(self, inputs: Props) -> str:
        metadata = inputs["metadata"]
        namespace = metadata.get("namespace", self.default_namespace)
        return self.discovery.endpoint(kind_of(inputs)).path(namespace, metadata["name"])

    def find(self, kind: ObjectKind, name: ObjectName) -> Props | None:
        """The live object, None where it or its kind is gone."""
        try:
            return self.get(kind, name)
        except UnknownKindError:
            return None
        except ApiError as error:
            if error.code == 404:
                return None
            raise

    def get(self, kind: ObjectKind, name: ObjectName) -> Props:
        return self.client.get(self.path(kind, name))

    def path(self, kind: ObjectKind, name: ObjectName) -> str:
        namespace = name.namespace or self.default_namespace
        return self.discovery.endpoint(kind).path(namespace, name.name)


def kind_of(inputs: Props) -> ObjectKind:
    return ObjectKind(api_version=inputs["apiVersion"], kind=inputs["kind"])


def request_body(inputs: Props) -> Props:
    """What is sent: without our own keys, and a Secret's texts as data, since the API server tracks
    the owner of data only."""
    return with_data({name: value for name, value in inputs.items() if not name.startswith("__")})


def field_conflicts(error: ApiError) -> dict[str, str]:
    """The fields over which an apply failed, with their owners."""
    if error.code != CONFLICT:
        return {}
    causes = error.details.get("causes") or []
    return {
        cause.get("field", ""): _owner(cause.get("message", ""))
        for cause in causes
        if cause.get("reason") == "FieldManagerConflict"
    }


def _owner(message: str) -> str:
    """The manager's name in `conflict with "kubectl-edit" using v1`."""
    return message.split('"')[1] if message.count('"') >= 2 else message
