"""What a warehouse stores in the data bucket, and the owner's part in collecting its garbage."""

from __future__ import annotations

import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.clouds.cloud import DEFAULT, find_cloud
from clickhouse_byoc.clouds.data_bucket import DataBucket
from clickhouse_byoc.collector import undo
from clickhouse_byoc.collector.layout import Layout, has_pointers, layout_of
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import COLLECT, FACTS, SYSTEM_NAMESPACE
from clickhouse_byoc.contract.new_warehouse import EXPLICIT_CHOICE
from clickhouse_byoc.contract.objects import deployment_from, warehouse_from
from clickhouse_byoc.contract.server_cloud import ServerCloud
from clickhouse_byoc.contract.storage import Garbage, StorageStatus, recorded_storage
from clickhouse_byoc.errors import (
    BucketAccessError,
    InvalidRequestError,
    NotFoundError,
    OperationError,
)
from clickhouse_byoc.operations.clouds import cloud_named
from clickhouse_byoc.operations.cluster import CONFIG_MAP, WAREHOUSE
from clickhouse_byoc.operations.waiting import Progress, no_progress, require_existing, wait_until
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses


@dataclass(frozen=True, kw_only=True)
class WarehouseStorage:
    warehouses: Warehouses
    name: str

    def read(self) -> tuple[Warehouse, StorageStatus]:
        document = self.warehouses.document(self.name)
        warehouse = warehouse_from(document)
        require_examined(warehouse)
        return warehouse, recorded_storage(document)

    def set_garbage(self, choice: str) -> None:
        if choice not in set(Garbage):
            raise InvalidRequestError(
                f"garbage cannot be {choice!r}.", f"Use {', '.join(Garbage)}."
            )
        self.read()  # it refuses a warehouse without a collector
        self.warehouses.change(self.name, {"garbage": choice, **EXPLICIT_CHOICE})

    def request_pass(self) -> str:
        """Like any pass, it may delete. Returns the token that the controller answers with."""
        if self.read()[0].garbage is Garbage.IGNORE:
            raise InvalidRequestError(
                f"The collector ignores {self.name}.",
                f"Run `byoc warehouse garbage {self.name} report`.",
            )
        request = secrets.token_hex(8)
        change = {"metadata": {"annotations": {COLLECT: request}}}
        self.warehouses.cluster.patch(WAREHOUSE, self.name, self.warehouses.namespace, change)
        return request

    def refresh(self, timeout: timedelta, progress: Progress = no_progress) -> None:
        """Asks for a pass and waits for its end."""
        request = self.request_pass()
        cluster, namespace = self.warehouses.cluster, self.warehouses.namespace
        found = wait_until(
            cluster,
            WAREHOUSE,
            self.name,
            namespace,
            read=recorded_storage,
            describe=lambda status: describe_pass(status) or "waiting for the controller",
            reached=lambda status: status is None or status.request == request,
            timeout=timeout,
            progress=progress,
        )
        if problem := require_existing(found, WAREHOUSE, self.name).problem:
            raise OperationError(f"The pass failed: {problem}.", "The controller tries again.")

    def sweeps(self) -> list[str]:
        with self.bucket() as (bucket, layout):
            return undo.recorded_sweeps(bucket, layout)

    def undo_sweep(self, sweep: str) -> undo.Restoration:
        if self.read()[0].garbage is Garbage.DELETE:
            raise InvalidRequestError(
                f"The collector would delete the objects of {self.name} again.",
                f"Run `byoc warehouse garbage {self.name} report` first.",
            )
        if sweep not in self.sweeps():
            raise NotFoundError(
                f"Warehouse {self.name} has no sweep {sweep!r}.",
                f"`byoc warehouse undo-sweep {self.name}` lists them.",
            )
        with self.bucket() as (bucket, layout):
            return undo.undo_sweep(bucket, layout, sweep)

    def restore_missing(self) -> undo.Restoration:
        with self.bucket() as (bucket, layout):
            return undo.restore_missing(bucket, layout)

    @contextmanager
    def bucket(self) -> Iterator[tuple[DataBucket, Layout]]:
        """Opens the data bucket, by default with the cloud credentials of this process."""
        warehouse, _ = self.read()
        facts = self.warehouses.cluster.get(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE).get("data") or {}
        name = deployment_from(facts, ServerCloud()).data_bucket_of(warehouse)
        try:
            cloud = facts.get("cloud", DEFAULT)
            if open_bucket := cloud_named(cloud).open_bucket:
                bucket = open_bucket(self.warehouses.cluster, name)
            else:
                bucket = find_cloud(cloud).data_bucket(name, facts.get("region", ""))
            yield bucket, layout_of(warehouse)
        except ClusterError as error:
            raise BucketAccessError(
                f"The bucket {name} cannot be used: {str(error).rstrip('.')}.",
                "Check your own credentials, and that they have the permissions that"
                " docs/storage.md lists; an owner does not have them on every cloud.",
            ) from error


def require_examined(warehouse: Warehouse) -> None:
    if not has_pointers(warehouse):
        raise InvalidRequestError(
            f"The collector does not examine {warehouse.name}, which has storageProfile"
            f" {warehouse.profile} and disk {warehouse.disk}."
        )


def describe_pass(status: StorageStatus) -> str:
    """Returns "" between passes, unless the last one had a problem."""
    if status.current is None:
        return status.problem
    if status.current.lists:
        return "comparing the lists with the bucket"
    return f"{len(status.lists)} of {len(status.current.volumes)} volumes are listed"
