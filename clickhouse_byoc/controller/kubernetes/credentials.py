"""The credentials Secret of a warehouse, and the copy from which it is repaired."""

import base64
import json
from collections.abc import Mapping
from dataclasses import dataclass

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.controller.kubernetes.client import KubeClient
from clickhouse_byoc.warehouses.server.credentials import (
    COPY_FILE,
    CredentialsSeen,
    copy_manifest,
    copy_name,
    credentials_manifest,
    credentials_seen,
    repair_of,
    with_repair,
)


@dataclass(frozen=True)
class KubeCredentials:
    kube: KubeClient

    def observe(self, warehouse: Warehouse) -> CredentialsSeen:
        found = self.secret(warehouse)
        return credentials_seen(data_of(found) if found else None, self.copy(warehouse))

    def generate(self, warehouse: Warehouse) -> None:
        self.kube.create(credentials_manifest(warehouse))

    def restore(self, warehouse: Warehouse) -> None:
        """Fails if someone else writes the Secret at the same time."""
        namespace, name = warehouse.namespace, warehouse.secret_name
        self.kube.refresh_object("Secret", namespace, name)
        found = self.secret(warehouse)
        repair = repair_of(data_of(found), self.copy(warehouse))
        if found is None:
            self.kube.create(credentials_manifest(warehouse) | {"data": with_repair({}, repair)})
        elif repair:
            version = {"resourceVersion": found["metadata"]["resourceVersion"]}
            self.kube.patch("Secret", namespace, name, {"metadata": version, "data": repair})

    def update_copy(self, warehouse: Warehouse) -> None:
        """Updates the copy of the credentials. Entries that the Secret lacks stay in the copy."""
        data, copy = data_of(self.secret(warehouse)), self.copy(warehouse)
        wanted = with_repair(data, repair_of(data, copy))
        if wanted != copy:
            self.kube.apply(copy_manifest(warehouse, wanted))

    def secret(self, warehouse: Warehouse) -> Document | None:
        return self.kube.find("Secret", warehouse.namespace, warehouse.secret_name)

    def copy(self, warehouse: Warehouse) -> Mapping[str, str]:
        """Returns the copy of the credentials, which is empty if it is missing or damaged."""
        found = self.kube.find("Secret", warehouse.namespace, copy_name(warehouse))
        try:
            return dict(json.loads(base64.b64decode(data_of(found).get(COPY_FILE, ""))))
        except ValueError, TypeError:
            return {}


def data_of(secret: Document | None) -> Mapping[str, str]:
    return (secret or {}).get("data") or {}
