"""What a restore takes from the warehouse that was backed up, or from its backup's record of it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from clickhouse_byoc.contract.backup import Backup
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.limits import DEFAULT_REPLICAS, MIN_MEMORY_GIB, MIN_PRIMARY_REPLICAS
from clickhouse_byoc.contract.objects import requested_warehouse
from clickhouse_byoc.contract.schemas.records import without_nulls, write
from clickhouse_byoc.contract.stored_spec import stored_fields, stored_spec
from clickhouse_byoc.operations.services.allowlist import ANYWHERE, Entry

MIN_SERVICE_SPEC: Document = {
    "replicas": MIN_PRIMARY_REPLICAS,
    "memory": {"minGib": MIN_MEMORY_GIB, "maxGib": MIN_MEMORY_GIB},
}


@dataclass(frozen=True, kw_only=True)
class Origin:
    """Stored specs, with the protections that the restore applies."""

    warehouse: Document
    primary: Document
    knows_allowlist: bool
    knows_encryption: bool

    def describe_unknown(self) -> Iterator[str]:
        if not self.knows_allowlist:
            effect = "It gets the list of the present service of that warehouse's name."
            if is_open(self.primary.get("allowlist")):
                effect = "Every address may connect to the copy, and try the restored passwords."
            yield (
                f"The backup does not record the allow-list, and the original is gone. {effect}"
                " A restore with `--allow CIDR` gets a list of your choice."
            )
        if not self.knows_encryption:
            yield (
                "The backup does not record whether the warehouse was encrypted, and the original"
                " is gone. The copy is not encrypted. `byoc backup restore --tde` encrypts one."
            )


def origin_from(
    backup: Backup | None,
    warehouse: Document | None,
    primary: Document | None,
    *,
    encrypted: bool = False,
    allowed: Sequence[Entry] = (),
) -> Origin:
    """`warehouse` and the spec `primary` are those that now have the name in the backup. The
    original's present list is newer than the recorded one, but a copy is not open to all unless
    both are. `encrypted` and `allowed` are the caller's own choices."""
    recorded = backup.protections if backup else None
    is_original = warehouse is not None and is_written_by(backup, warehouse)
    spec = stored_spec(warehouse or {})
    service = primary or MIN_SERVICE_SPEC | {"replicas": DEFAULT_REPLICAS}
    if encrypted or (recorded and recorded.encrypted):
        spec["encryption"] = {}
    present = stored_fields(service, ["allowlist"]).get("allowlist")
    earlier = [without_nulls(write(each)) for each in recorded.allowlist] if recorded else None
    lists = (present, earlier) if is_original else (earlier, present)
    chosen = allowed or next((each for each in lists if each and not is_open(each)), ())
    return Origin(
        warehouse=spec,
        primary=service | ({"allowlist": without_blanks(chosen)} if chosen else {}),
        knows_allowlist=bool(allowed or recorded or (is_original and primary)),
        knows_encryption=bool(recorded or is_original or "encryption" in spec),
    )


def is_written_by(backup: Backup | None, warehouse: Document) -> bool:
    """A backup that has not begun has no place, and will be written by this warehouse."""
    if backup is None or backup.place is None:
        return True
    return backup.place.warehouse_folder == requested_warehouse(warehouse).prefix


def is_open(allowlist: Sequence[Entry] | None) -> bool:
    return not allowlist or any(each["cidr"] == ANYWHERE for each in allowlist)


def without_blanks(allowlist: Sequence[Entry]) -> list[Entry]:
    return [{key: value for key, value in each.items() if value} for each in allowlist]
