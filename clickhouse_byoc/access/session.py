"""Kubernetes objects of one session: an account with roles, and credentials for its requester."""

import base64
from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.contract.access_request import AccessRequest
from clickhouse_byoc.contract.access_scopes import RoleName, roles_for
from clickhouse_byoc.contract.names import (
    ACCESS_NAMESPACE,
    GROUP,
    MANAGER,
    NAMESPACE,
    WAREHOUSE_LABEL,
)

Manifest = dict[str, Any]

RBAC = "rbac.authorization.k8s.io"
REQUEST_UID = f"{GROUP}/request-uid"
PASSWORD, TOKEN, HOST = "password", "token", "host"
TAILNET = "tailnet"
"""Key of the addresses that the session reaches through the Tailscale router, as JSON."""


def sql_user(request_name: str) -> str:
    return f"access-{request_name}"


def account_manifest(request: AccessRequest, warehouse: str) -> Manifest:
    """The account is deleted last: while it exists, something of the session may be left."""
    made = document(request, "v1", "ServiceAccount", RoleName(ACCESS_NAMESPACE, request.name))
    made["metadata"]["labels"] |= {WAREHOUSE_LABEL: warehouse} if warehouse else {}
    return made | {"automountServiceAccountToken": False}


def credentials_manifest(request: AccessRequest, warehouse: str, password: str) -> Manifest:
    """The host is that of the service inside the cluster, and is missing without SQL."""
    host = f"{warehouse}-{request.service}.{NAMESPACE}"
    data = {PASSWORD: encode_base64(password)} | ({HOST: encode_base64(host)} if warehouse else {})
    made = document(request, "v1", "Secret", RoleName(ACCESS_NAMESPACE, request.name))
    return made | {"type": "Opaque", "data": data}


def encode_base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def role_bindings(request: AccessRequest) -> list[Manifest]:
    """Grants the session's account the roles that the deployment contains for its scopes."""
    account = {"kind": "ServiceAccount", "name": request.name, "namespace": ACCESS_NAMESPACE}
    return [
        binding(request, binding_name(request.name, role), role.name, account)
        for role in roles_for(request.scopes, service=bool(request.service))
    ]


def binding_name(request_name: str, role: RoleName) -> RoleName:
    return RoleName(role.namespace, f"{request_name}-{role.name}")


def handover(request: AccessRequest) -> list[Manifest]:
    """Lets the requester, and nobody else, read the credentials."""
    place = RoleName(ACCESS_NAMESPACE, request.name)
    role = document(request, f"{RBAC}/v1", "Role", place)
    role["rules"] = [
        {"apiGroups": [""], "resources": ["secrets"], "resourceNames": [request.name]}
        | {"verbs": ["get"]}
    ]
    return [role, binding(request, place, request.name, subject_of(request.requester))]


def subject_of(user: str) -> Mapping[str, str]:
    """A service account is named by its namespace, everybody else by the user's name."""
    parts = user.split(":")
    if parts[:2] == ["system", "serviceaccount"] and len(parts) == 4:
        return {"kind": "ServiceAccount", "namespace": parts[2], "name": parts[3]}
    return {"kind": "User", "name": user, "apiGroup": RBAC}


def binding(
    request: AccessRequest, place: RoleName, role: str, subject: Mapping[str, str]
) -> Manifest:
    made = document(request, f"{RBAC}/v1", "RoleBinding", place)
    return made | {
        "roleRef": {"apiGroup": RBAC, "kind": "Role", "name": role},
        "subjects": [dict(subject)],
    }


def document(request: AccessRequest, api_version: str, kind: str, place: RoleName) -> Manifest:
    return {
        "apiVersion": api_version,
        "kind": kind,
        "metadata": {
            "name": place.name,
            "namespace": place.namespace,
            "labels": {
                "app.kubernetes.io/part-of": "clickhouse-byoc",
                "app.kubernetes.io/managed-by": MANAGER,
                REQUEST_UID: request.uid,
            },
        },
    }
