"""Operations on the warehouses of a deployment, for the CLI and other callers."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from clickhouse_byoc.contract.credentials import DOUBLE_SHA1_KEY
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.limits import KEEPER_MEMBERS
from clickhouse_byoc.contract.names import FACTS, GROUP, NAMESPACE, SYSTEM_NAMESPACE
from clickhouse_byoc.contract.new_warehouse import EXPLICIT_CHOICE, new_warehouse_spec
from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.schemas.defaults import field_of
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.contract.version_range import is_too_old, why_out_of_range
from clickhouse_byoc.contract.warehouse_spec import MAX_DATA_KEYS, SPEC
from clickhouse_byoc.errors import (
    AlreadyExistsError,
    InvalidRequestError,
    NotFoundError,
    OperationError,
)
from clickhouse_byoc.operations.cluster import CONFIG_MAP, SECRET, SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.operations.existing_objects import existing_object
from clickhouse_byoc.operations.services.changes import object_document
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.operations.waiting import Progress, no_progress, require_existing, wait_until
from clickhouse_byoc.operations.warehouses.identities import refuse_without_identity
from clickhouse_byoc.operations.warehouses.view import NOT_HEARD, WarehouseView, warehouse_view
from clickhouse_byoc.warehouses.server.passwords import OVERLAP_MINUTES

NOT_ACCEPTED = ("Accepted", "False")
SYSTEM_TABLE_READERS: tuple[str, ...] = tuple(field_of(SPEC, "systemTables")["enum"])
MIN_PASSWORD_LENGTH = 12
PASSWORD_ROTATED_AT = f"{GROUP}/password-rotated-at"
"""A new value makes the controller read the passwords at once."""


@dataclass(frozen=True, kw_only=True)
class Warehouses:
    cluster: Cluster
    namespace: str = NAMESPACE

    def all(self) -> list[WarehouseView]:
        found = parse_readable(warehouse_view, self.cluster.list(WAREHOUSE, self.namespace))
        return sorted(found, key=lambda each: each.name)

    def get(self, name: str) -> WarehouseView:
        return warehouse_view(self.document(name))

    def document(self, name: str) -> Document:
        return existing_object(self.cluster, WAREHOUSE, name, self.namespace)

    def create(self, name: str, spec: Document) -> WarehouseView:
        """Fields that are None get the default of the schema or the deployment."""
        given = new_warehouse_spec({key: value for key, value in spec.items() if value is not None})
        if is_too_old(version := given.get("version", "")):
            raise InvalidRequestError(f"{why_out_of_range(version)}.", "Use one of those.")
        if "encryption" in given:
            self.refuse_without_key()
        document = object_document("Warehouse", name, self.namespace, given)
        refuse_without_identity(self.cluster, document)
        return warehouse_view(self.cluster.create(WAREHOUSE, document))

    def refuse_without_key(self) -> None:
        found = self.cluster.find(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE)
        if found is not None and not (found.get("data") or {}).get("tde_key_arn"):
            raise OperationError(
                "The deployment has no KMS key for encrypted warehouses.",
                "Set `byoc:encryption.tde: true` in the stack file and apply it. A deployment in an"
                " existing Kubernetes cluster cannot have one.",
            )

    def change(self, name: str, spec: Document) -> WarehouseView:
        try:
            patched = self.cluster.patch(WAREHOUSE, name, self.namespace, {"spec": spec})
        except NotFoundError:
            self.document(name)  # its error names the warehouses that exist
            raise
        return warehouse_view(patched)

    def rename(self, name: str, display_name: str) -> WarehouseView:
        """Sets the display name. Objects and commands keep the warehouse's name."""
        if not display_name.strip():
            raise InvalidRequestError("The display name is empty.", "Give a name for people.")
        for other in self.all():
            if other.name != name and display_name in (other.name, other.display_name):
                raise AlreadyExistsError(
                    f"The warehouse {other.name} is already called {display_name}.",
                    "Choose another name.",
                )
        view = self.change(name, {"displayName": display_name})
        if view.display_name != display_name:  # the API server drops a field that it does not know
            raise OperationError(
                "The release in this deployment cannot rename warehouses.", "Upgrade it first."
            )
        return view

    def scale_keeper(self, name: str, members: int) -> WarehouseView:
        """Services keep running, and none is restarted."""
        check_members(members)
        return self.change(name, {"keeper": {"replicas": members}})

    def set_system_tables(self, name: str, readers: str) -> WarehouseView:
        """New replicas replace the existing ones."""
        if readers not in SYSTEM_TABLE_READERS:
            raise InvalidRequestError(
                f"{readers!r} cannot be chosen.", f"Use {' or '.join(SYSTEM_TABLE_READERS)}."
            )
        return self.change(name, {"systemTables": readers})

    def set_seeding(self, name: str, *, on: bool) -> WarehouseView:
        """Replaces no replica."""
        return self.change(name, {"seeding": on, **EXPLICIT_CHOICE})

    def rotate_key(self, name: str) -> int:
        """Returns the number of the data key for new files."""
        number = next_data_key(name, self.document(name))
        self.change(name, {"encryption": {"dataKeys": number}})
        return number

    def change_password(self, name: str, password: str, old_valid_for: timedelta) -> str:
        """Changes the password of the user `default` and returns the name of its Secret."""
        if len(password) < MIN_PASSWORD_LENGTH:
            raise InvalidRequestError(
                f"The password has {len(password)} characters.",
                f"Use at least {MIN_PASSWORD_LENGTH}.",
            )
        hashed = hashlib.sha256(password.encode()).hexdigest()
        return self.change_credentials(name, password, hashed, old_valid_for)

    def change_password_hash(
        self, name: str, sha256_hex: str, old_valid_for: timedelta, double_sha1_hex: str = ""
    ) -> str:
        """Like `change_password`, for callers that keep the password to themselves. Without the
        second hash, the users for MySQL clients do not exist."""
        if not re.fullmatch("[0-9a-f]{64}", sha256_hex):
            raise InvalidRequestError("The password hash is not a SHA-256 hash.")
        if not re.fullmatch("([0-9a-f]{40})?", double_sha1_hex):
            raise InvalidRequestError("The password hash for MySQL is not a double SHA-1 hash.")
        return self.change_credentials(name, "", sha256_hex, old_valid_for, double_sha1_hex)

    def change_credentials(
        self,
        name: str,
        password: str,
        sha256_hex: str,
        old_valid_for: timedelta,
        double_sha1_hex: str = "",
    ) -> str:
        """The hashes are used only while the password is empty."""
        secret = self.get(name).credentials_secret
        minutes = int(old_valid_for.total_seconds() // 60)
        change = {
            "metadata": {"annotations": {OVERLAP_MINUTES: str(minutes)}},
            "stringData": {
                "default_password": password,
                "default_password_sha256": sha256_hex,
                DOUBLE_SHA1_KEY: f"{sha256_hex}:{double_sha1_hex}" if double_sha1_hex else "",
            },
        }
        self.cluster.patch(SECRET, secret, self.namespace, change)
        noted = {"metadata": {"annotations": {PASSWORD_ROTATED_AT: datetime.now(UTC).isoformat()}}}
        self.cluster.patch(WAREHOUSE, name, self.namespace, noted)
        return secret

    def delete(self, name: str) -> None:
        self.cluster.delete(WAREHOUSE, name, self.namespace)

    def service_documents(self, name: str) -> list[Document]:
        """They are not parsed, so an unreadable service of another warehouse does no harm."""
        found = self.cluster.list(SERVICE, self.namespace)
        return [each for each in found if warehouse_name_of(each) == name]

    def refuse_while_served(self, name: str) -> None:
        """Raises OperationError with the services in deletion order: the primary is last."""
        served = sorted(
            map(service_view, self.service_documents(name)),
            key=lambda each: (each.role == "primary", each.name),
        )
        if served:
            raise OperationError(
                f"Warehouse {name} has services: {', '.join(each.name for each in served)}.",
                f"Delete them in this order, starting with `byoc service delete {served[0].name}`.",
            )

    def wait(
        self,
        name: str,
        reached: Callable[[WarehouseView], bool],
        timeout: timedelta,
        progress: Progress = no_progress,
        describe: Callable[[WarehouseView], str] | None = None,
    ) -> WarehouseView:
        view = wait_until(
            self.cluster,
            WAREHOUSE,
            name,
            self.namespace,
            read=warehouse_view,
            describe=describe or describe_keeper,
            reached=lambda found: found is None or reached(found),
            timeout=timeout,
            progress=progress,
        )
        return require_existing(view, WAREHOUSE, name)

    def wait_until_deleted(
        self, name: str, timeout: timedelta, progress: Progress = no_progress
    ) -> None:
        wait_until(
            self.cluster,
            WAREHOUSE,
            name,
            self.namespace,
            read=warehouse_view,
            describe=describe_keeper,
            reached=lambda found: found is None,
            timeout=timeout,
            progress=progress,
        )


def check_members(members: int) -> None:
    if members not in KEEPER_MEMBERS:
        raise InvalidRequestError(
            f"Keeper cannot have {members} members.",
            "Use 1, 3 or 5, so that there is always a majority.",
        )


def ready_or_refused(view: WarehouseView) -> bool:
    return view.phase == "Ready" or refusal(view) is not None


def refusal(view: WarehouseView) -> str | None:
    """Returns why the controller rejected this warehouse, if it did."""
    found = (each.message for each in view.conditions if (each.type, each.status) == NOT_ACCEPTED)
    return next(found, None)


def keeper_as_wanted(view: WarehouseView) -> bool:
    return view.heard and view.keeper_change == ""


def describe_keeper(view: WarehouseView) -> str:
    return f"{view.phase}, {view.keeper} Keeper members ready"


def describe_members(view: WarehouseView) -> str:
    if not view.heard:
        return NOT_HEARD
    change = f", {view.keeper_change}" if view.keeper_change else ""
    return f"Keeper {view.keeper} members ready{change}"


def next_data_key(name: str, found: Document) -> int:
    """Until the new key exists, another request returns the same number."""
    warehouse = warehouse_from(found)
    if warehouse.encryption is None:
        raise OperationError(
            f"Warehouse {name} is not encrypted, and encryption is fixed at creation.",
            f"Restore a backup of {name} into a new warehouse with --tde.",
        )
    profile = warehouse.profile
    if profile != "replicated":
        raise OperationError(
            f"Warehouse {name} has the storage profile {profile}: its replicas share files, so they"
            " cannot change their data key one by one."
        )
    made, wanted = warehouse.encryption.made, warehouse.encryption.wanted
    if made >= MAX_DATA_KEYS:
        raise OperationError(
            f"Warehouse {name} has {made} data keys, which is the maximum.",
            "Restore a backup into a new warehouse, which starts with one key.",
        )
    return wanted + 1 if made >= wanted else wanted
