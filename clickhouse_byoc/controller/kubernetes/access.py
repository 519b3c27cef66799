"""Access requests and their sessions in the Kubernetes API."""

import base64
import json
from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import datetime, timedelta

from clickhouse_byoc.access.session import (
    PASSWORD,
    REQUEST_UID,
    TAILNET,
    TOKEN,
    account_manifest,
    binding_name,
    credentials_manifest,
    encode_base64,
    handover,
    role_bindings,
    sql_user,
)
from clickhouse_byoc.access.tailnet_path import (
    PATH_NAMESPACES,
    POLICY_PREFIX,
    destination_of,
    path_policies,
)
from clickhouse_byoc.contract.access_policy import POLICY_NAME, AccessPolicy, policy_from
from clickhouse_byoc.contract.access_request import (
    AccessRequest,
    Event,
    State,
    request_from,
    status_of,
)
from clickhouse_byoc.contract.access_scopes import roles
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import (
    ACCESS_NAMESPACE,
    SYSTEM_NAMESPACE,
    TAILSCALE_NAMESPACE,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.controller.access_interfaces import Session
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.kubernetes.client import (
    ACCESS_POLICY,
    ACCESS_REQUEST,
    KubeClient,
    KubeConflictError,
    KubeError,
)
from clickhouse_byoc.warehouses.server.credentials import random_password

TOLERANCE = timedelta(seconds=5)


class KubeAccess:
    def __init__(
        self, kube: KubeClient, *, clock: Callable[[], datetime], tailnet: bool = False
    ) -> None:
        self.tailnet = tailnet
        self.kube = kube
        self.clock = clock

    def requests(self) -> Sequence[AccessRequest]:
        return [request_from(each) for each in self.kube.list(ACCESS_REQUEST, SYSTEM_NAMESPACE, {})]

    def policy(self) -> AccessPolicy:
        return policy_from(self.kube.find(ACCESS_POLICY, SYSTEM_NAMESPACE, POLICY_NAME))

    def report(self, request: AccessRequest, state: State, log: tuple[Event, ...]) -> None:
        before, after = status_of(request.state, request.log), status_of(state, log)
        if before != after or not request.log:
            self.kube.patch_status(ACCESS_REQUEST, request.namespace, request.name, after)

    def sessions(self) -> Sequence[Session]:
        """Returns the sessions of all accounts and network paths. A path outlives its account if
        the session ended while Tailscale was turned off."""
        paths = self.kube.list("NetworkPolicy", TAILSCALE_NAMESPACE, {}) if self.tailnet else []
        accounts = self.kube.list("ServiceAccount", ACCESS_NAMESPACE, {})
        found = [
            *(
                session_from(each, POLICY_PREFIX)
                for each in paths
                if REQUEST_UID in labels_of(each)
            ),
            *(session_from(each) for each in accounts if REQUEST_UID in labels_of(each)),
        ]
        return list({session.name: session for session in found}.values())

    def create(self, request: AccessRequest, warehouse: str) -> Login:
        self.ensure(account_manifest(request, warehouse))
        self.ensure(credentials_manifest(request, warehouse, random_password()))
        return self.login(request)

    def login(self, request: AccessRequest) -> Login:
        found = self.kube.find("Secret", ACCESS_NAMESPACE, request.name) or {}
        password = base64.b64decode((found.get("data") or {}).get(PASSWORD, "")).decode()
        return Login(user=sql_user(request.name), password=password)

    def open_path(self, request: AccessRequest, warehouse: str) -> None:
        destination = destination_of(request, warehouse)
        if not self.tailnet or destination is None:
            return
        for document in path_policies(request, destination):
            self.ensure(document)
        addresses = {
            name: found["spec"]["clusterIP"]
            for name, service in destination.services.items()
            if (found := self.kube.find("Service", destination.namespace, service))
        }
        data = {"data": {TAILNET: encode_base64(json.dumps(addresses))}}
        self.kube.patch("Secret", ACCESS_NAMESPACE, request.name, data)

    def admit(self, request: AccessRequest) -> None:
        for document in (*role_bindings(request), *handover(request)):
            self.ensure(document)

    def ensure(self, document: Document) -> None:
        """Creates the object unless it exists. These objects never change."""
        with suppress(KubeConflictError):
            self.kube.create(document)

    def renew_token(self, request: AccessRequest, until: datetime) -> datetime:
        remaining = until - self.clock() - timedelta(seconds=1)
        token, expires_at = self.kube.request_token(ACCESS_NAMESPACE, request.name, remaining)
        if expires_at > until + TOLERANCE:
            raise KubeError(f"the API server issued a token until {expires_at}, beyond {until}")
        data = {"data": {TOKEN: encode_base64(token)}}
        self.kube.patch("Secret", ACCESS_NAMESPACE, request.name, data)
        return min(expires_at, until)

    def revoke(self, session: Session) -> None:
        for role in roles():
            place = binding_name(session.name, role)
            self.kube.delete("RoleBinding", place.namespace, place.name)
        for kind in ("RoleBinding", "Role", "Secret"):
            self.kube.delete(kind, ACCESS_NAMESPACE, session.name)
        for namespace in PATH_NAMESPACES if self.tailnet else ():
            self.kube.delete("NetworkPolicy", namespace, POLICY_PREFIX + session.name)

    def delete_account(self, session: Session) -> None:
        self.kube.delete("ServiceAccount", ACCESS_NAMESPACE, session.name)


def session_from(document: Document, prefix: str = "") -> Session:
    labels = labels_of(document)
    return Session(
        name=document["metadata"]["name"].removeprefix(prefix),
        request_uid=labels[REQUEST_UID],
        warehouse=labels.get(WAREHOUSE_LABEL, ""),
    )


def labels_of(document: Document) -> dict[str, str]:
    return document["metadata"].get("labels") or {}
