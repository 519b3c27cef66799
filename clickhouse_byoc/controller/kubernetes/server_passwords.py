"""The Secret from which servers read passwords, derived from the credentials Secret."""

from __future__ import annotations

import base64
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from clickhouse_byoc.contract.credentials import PASSWORD_KEYS
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.mysql import mysql_user
from clickhouse_byoc.contract.names import APP_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.client import KubeClient
from clickhouse_byoc.controller.kubernetes.earlier_replicas import outdate_fixed_passwords
from clickhouse_byoc.controller.kubernetes.mounted_files import update_mounted_files
from clickhouse_byoc.warehouses.manifests.parts import SERVER_APP, Manifest
from clickhouse_byoc.warehouses.server.credentials import lacking_in
from clickhouse_byoc.warehouses.server.passwords import (
    CredentialsError,
    accepted_now,
    collections_key,
    overlap_from,
    passwords_manifest,
    read_accepted,
    secret_of,
)


@dataclass(frozen=True, kw_only=True)
class ServerPasswords:
    kube: KubeClient
    clock: Callable[[], datetime]
    services_of: Callable[[Key], Sequence[Service]]

    def differ(self, warehouse: Warehouse) -> bool:
        wanted = self.desired_secret(warehouse)
        return wanted is not None and wanted["data"] != self.data(warehouse)

    def ensure(self, warehouse: Warehouse) -> None:
        wanted = self.desired_secret(warehouse)
        if wanted is None:
            return
        before, after = read_accepted(self.data(warehouse)), read_accepted(wanted["data"])
        if any(
            before[user].current != after[user].current for user in before.keys() & PASSWORD_KEYS
        ):
            outdate_fixed_passwords(self.kube, warehouse)
        self.kube.apply(wanted)
        pods = {WAREHOUSE_LABEL: warehouse.name, APP_LABEL: SERVER_APP}
        update_mounted_files(self.kube, warehouse.namespace, pods, self.clock())

    def desired_secret(self, warehouse: Warehouse) -> Manifest | None:
        """Returns the Secret for the servers, or None if a password is missing or the warehouse is
        being deleted."""
        found = self.secret(warehouse, warehouse.secret_name)
        lacking = lacking_in(found.get("data") or {})
        if warehouse.deleting or any(key in lacking for key in PASSWORD_KEYS.values()):
            return None
        credentials = {key: decode_base64(value) for key, value in found["data"].items()}
        overlap = overlap_from(found["metadata"].get("annotations") or {})
        data = self.data(warehouse)
        services = self.services_of(Key(warehouse.namespace, warehouse.name))
        users = [mysql_user(service.name) for service in services if service.mysql]
        accepted = accepted_now(read_accepted(data), credentials, overlap, self.clock(), users)
        return passwords_manifest(warehouse, accepted, collections_key(data, credentials))

    def lasting_key(self, warehouse: Warehouse) -> str:
        """Returns a secret of the warehouse that never changes. It is empty until the warehouse has
        credentials."""
        coded = self.secret(warehouse, warehouse.secret_name).get("data") or {}
        credentials = {key: decode_base64(value) for key, value in coded.items()}
        try:
            return collections_key(self.data(warehouse), credentials)
        except CredentialsError:
            return ""

    def data(self, warehouse: Warehouse) -> Mapping[str, str]:
        return self.secret(warehouse, secret_of(warehouse)).get("data") or {}

    def secret(self, warehouse: Warehouse, name: str) -> Mapping[str, Any]:
        return self.kube.find("Secret", warehouse.namespace, name) or {}


def decode_base64(value: str) -> str:
    return base64.b64decode(value).decode(errors="replace")
