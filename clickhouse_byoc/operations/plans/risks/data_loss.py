"""Finds planned steps that delete data or weaken its protection."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.plans.clouds import CLOUDS, merge_tables
from clickhouse_byoc.operations.plans.risks.tables import (
    Guard,
    changes_to,
    falls,
)
from clickhouse_byoc.operations.plans.steps import Step
from clickhouse_byoc.policies.shapes import at, kind_of

OWN = "kubernetes:byoc.clickhouse.dev"
HOLDERS: Mapping[str, str] = {
    **merge_tables(cloud.holders for cloud in CLOUDS),
    "kubernetes:core:Namespace": "everything in the namespace, including volume claims",
    "kubernetes:core:PersistentVolume": "the volume's content, unless it is retained",
    "kubernetes:core:PersistentVolumeClaim": "the volume's content, unless it is retained",
    "kubernetes:core:Secret": "its values, which cannot be recovered",
    "kubernetes:apps:StatefulSet": "its pods, and their volumes if the claims are deleted too",
    "kubernetes:apiextensions.k8s.io:CustomResourceDefinition": "every object of this kind",
    f"{OWN}:Backup": "the backup, depending on its retention",
    f"{OWN}:Service": "the service; if it is the primary, also the warehouse's databases",
}
WAREHOUSE = f"{OWN}:Warehouse"
RETENTION = {
    "delete": "dataRetention is `delete`: its data is deleted too",
    "retain": "dataRetention is `retain`: its data is kept in a last backup",
}


def messages(step: Step) -> Iterator[str]:
    yield from losses(step)
    if step.protection_ends and step.change is not Change.DELETE:
        yield "is no longer protected: a later update may delete it"
    if step.old and step.new:
        yield from weakened_guards(step)


def losses(step: Step) -> Iterator[str]:
    kind = kind_of(step.type)
    if not step.is_deleted or (kind != WAREHOUSE and kind not in HOLDERS):
        return
    lost = HOLDERS.get(kind) or RETENTION[at(step.old, "spec.dataRetention") or "retain"]
    if step.change is Change.DELETE:
        yield f"**is deleted**: {lost}"
        return
    because = ", ".join(f"`{cause}`" for cause in step.causes)
    yield f"**is replaced**{f' because of {because}' if because else ''}: {lost}"


GUARDS = (
    *(guard for cloud in CLOUDS for guard in cloud.guards),
    Guard(
        type=WAREHOUSE,
        path="spec.dataRetention",
        weaker=changes_to("delete"),
        says="its data will now be deleted with its primary (dataRetention `delete`)",
    ),
    Guard(
        type=WAREHOUSE,
        path="spec.backup.retentionHours",
        weaker=falls,
        says="backups are kept for {new} hours instead of {old}, and older ones are deleted",
    ),
    Guard(
        type=WAREHOUSE,
        path="spec.backup.enabled",
        weaker=changes_to(False),
        says="it is no longer backed up",
    ),
    Guard(
        type=WAREHOUSE,
        path="spec.backup.periodHours",
        weaker=lambda old, new: falls(new, old),
        says="it is backed up every {new} hours instead of every {old}",
    ),
    Guard(
        type=f"{OWN}:Service",
        path="spec.zoneSafeInserts",
        weaker=changes_to(False),
        says="inserts no longer wait for a second replica: a lost volume can take rows with it",
    ),
)
DATA_CHECKS = merge_tables(cloud.data_checks for cloud in CLOUDS)


def weakened_guards(step: Step) -> Iterator[str]:
    kind = kind_of(step.type)
    for guard in GUARDS:
        old, new = at(step.old, guard.path), at(step.new, guard.path)
        if guard.type == kind and guard.weaker(old, new):
            yield guard.says.format(old=value_text(old), new=value_text(new))
    if kind in DATA_CHECKS:
        yield from DATA_CHECKS[kind](step)


def value_text(value: Any) -> str:
    return (
        "unlimited" if value is None else f"{value:g}" if isinstance(value, float) else f"{value}"
    )
