"""Credentials of the operator's user on the servers of a warehouse."""

import base64

from clickhouse_byoc.contract.credentials import OPERATOR_USER, PASSWORD_KEYS, password_in
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.kubernetes.client import KubeClient


def operator_login(kube: KubeClient, namespace: str, secret: str) -> Login | None:
    """Returns the controller's database login, or None until the warehouse's Secret has the
    password."""
    data = (kube.find("Secret", namespace, secret) or {}).get("data") or {}
    key = PASSWORD_KEYS[OPERATOR_USER]
    password = password_in({key: base64.b64decode(data.get(key, "")).decode()}, key)
    return Login(user=OPERATOR_USER, password=password) if password else None
