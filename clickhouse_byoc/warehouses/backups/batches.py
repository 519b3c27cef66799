"""Which objects a statement of a warehouse's restore covers, and what is said of those that fail.

RESTORE stops at the first object that fails, and its error does not always name it. So after a
failure the objects are restored in batches, which shrink until that one is alone.
"""

import shlex
from collections.abc import Sequence

from clickhouse_byoc.contract.restore import Restore, RestoreStage
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.warehouses.backups.isolation import Isolated
from clickhouse_byoc.warehouses.backups.statements import ACCESS_TABLES, on_disk
from clickhouse_byoc.warehouses.server.creation import in_dependency_order
from clickhouse_byoc.warehouses.server.inventory import qualified_name

Unit = tuple[Definition, ...]
"""Objects that are restored together or not at all."""
DATABASES: Unit = ()


def units_of(
    stage: RestoreStage, definitions: Sequence[Definition], isolated: Sequence[Isolated]
) -> list[Unit]:
    if stage is RestoreStage.REWRITTEN:
        return [(each.definition,) for each in isolated if each.rewritten]
    apart = {each.definition.key for each in isolated}
    plain = [each for each in definitions if each.key not in apart]
    system = [each for each in plain if each.database == "system"]
    objects = [(each,) for each in in_dependency_order(e for e in plain if e.database != "system")]
    if stage is RestoreStage.STRUCTURE:
        return [DATABASES, *objects]
    access = tuple(each for each in system if each.table in ACCESS_TABLES)
    return [access, *((each,) for each in system if each.table not in ACCESS_TABLES), *objects]


def is_access(unit: Unit) -> bool:
    """Returns whether a unit that has failed is that of the users and their restrictions."""
    return all(each.database == "system" and each.table in ACCESS_TABLES for each in unit)


def describe_failure(unit: Unit, restore: Restore, warehouse: str, why: str) -> str:
    if is_access(unit):
        return (
            f"users: not all users, roles, row policies, profiles and quotas were restored ({why})."
            " No client is admitted. Check the restrictions of each user with `byoc sql SERVICE"
            f" --replica ID`, and then run `byoc backup admit-clients {warehouse}`"
        )
    [each] = unit
    if each.database == "system":
        return f"{each.name}: not all {each.table} were restored ({why})"
    if restore.stage is RestoreStage.STRUCTURE:
        return describe_uncreated(each, restore, warehouse, why)
    way = way_to_rows(each, restore, warehouse, f"--as {shell_name(each, '_again')}")
    return f"{each.name}: its rows are missing ({why}){way}"


def describe_uncreated(each: Definition, restore: Restore, warehouse: str, why: str) -> str:
    return f"{each.name}: it is missing ({why}){way_to_rows(each, restore, warehouse, '')}"


def way_to_rows(each: Definition, restore: Restore, warehouse: str, option: str) -> str:
    if not each.engine.endswith("MergeTree") or restore.place is None:
        return ""
    if restore.backup:
        command = f"{warehouse} {shell_name(each)} --backup {restore.backup} --rows-only {option}"
        return f". To get its rows, run `byoc backup restore-table {command.strip()}`"
    return (
        ". To get its rows, create an empty table with its name, columns and keys, and run"
        f" RESTORE TABLE {qualified_name(*each.key)} FROM"
        f" {on_disk(restore.place.disk, restore.path)} SETTINGS allow_different_table_def = 1."
        " Then see docs/backups-reference.md#tables-that-have-had-an-alter"
    )


def shell_name(each: Definition, suffix: str = "") -> str:
    return shlex.quote(qualified_name(each.database, each.table + suffix))
