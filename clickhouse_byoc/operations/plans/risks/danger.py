"""Finds the risks in a plan: data loss, more permissions or network access, images and downtime."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.infra.state_layers import ORDER, Resource
from clickhouse_byoc.operations.plans.clouds import CLOUDS
from clickhouse_byoc.operations.plans.parents import without_deleted_children
from clickhouse_byoc.operations.plans.permissions.diff import PermissionChange
from clickhouse_byoc.operations.plans.permissions.wording import phrases
from clickhouse_byoc.operations.plans.risks import data_loss, database_users, downtime, exposure
from clickhouse_byoc.operations.plans.steps import Step
from clickhouse_byoc.policies.images import images_of
from clickhouse_byoc.policies.shapes import UNKNOWN

MAX_PHRASES = 4


class RiskCategory(StrEnum):
    """The categories of risk, in the order of the summary."""

    POLICIES = "policies"
    DATA = "data"
    PERMISSIONS = "permissions"
    EXPOSURE = "exposure"
    IMAGES = "images"
    DOWNTIME = "downtime"
    UNAPPLIED = "unapplied"
    PRICE = "price"


TITLES = {
    RiskCategory.POLICIES: "The policies change",
    RiskCategory.DATA: "Data may be lost",
    RiskCategory.PERMISSIONS: "More permissions",
    RiskCategory.EXPOSURE: "More network access",
    RiskCategory.IMAGES: "Other images",
    RiskCategory.DOWNTIME: "Downtime or restarts",
    RiskCategory.UNAPPLIED: "The code is not applied",
    RiskCategory.PRICE: "Another price",
}


@dataclass(frozen=True, kw_only=True)
class Danger:
    kind: RiskCategory
    resource: Resource | None = None
    about: str
    """The resource's name, the holder of the permissions, or a file of the policies."""
    message: str


def changed_images(step: Step) -> Iterator[str]:
    was = images_of(step.type, step.old)
    for place, image in images_of(step.type, step.new).items():
        if image != was.get(place):
            new = "an image that is not yet known" if image == UNKNOWN else f"`{image}`"
            yield f"{place} is {new}" + (f" instead of `{was[place]}`" if place in was else "")


CHECKS = (
    (RiskCategory.DATA, data_loss.messages),
    *((RiskCategory.PERMISSIONS, check) for cloud in CLOUDS for check in cloud.permission_checks),
    (RiskCategory.PERMISSIONS, database_users.wider_access),
    (RiskCategory.EXPOSURE, exposure.messages),
    (RiskCategory.IMAGES, changed_images),
    (RiskCategory.DOWNTIME, downtime.messages),
    (RiskCategory.DOWNTIME, database_users.removed_users),
)


def dangers(steps: Iterable[Step], permissions: Iterable[PermissionChange]) -> list[Danger]:
    steps = list(steps)
    found = [
        Danger(kind=kind, resource=step.resource, about=step.display_name, message=message)
        for kind, messages in CHECKS
        for step in (without_deleted_children(steps) if kind is RiskCategory.EXPOSURE else steps)
        for message in messages(step)
    ]
    found += [danger for change in permissions for danger in permission_dangers(change)]
    kinds = list(RiskCategory)
    return sorted(
        found,
        key=lambda each: (
            kinds.index(each.kind),
            each.resource and ORDER.index(each.resource.layer),
            each.about,
            each.message,
        ),
    )


def permission_dangers(change: PermissionChange) -> Iterator[Danger]:
    texts = [f"may now {phrase}" for phrase in phrases(change.added)]
    texts += [f"is no longer denied {phrase}" for phrase in phrases(change.no_longer_denied)]
    texts += [f"cannot be compared: {text}" for text in change.unreadable]
    if not texts:
        return
    if len(texts) > MAX_PHRASES:
        texts = [*texts[:MAX_PHRASES], f"{len(texts) - MAX_PHRASES} more: see Permissions"]
    yield Danger(
        kind=RiskCategory.PERMISSIONS,
        resource=change.resources[0],
        about=change.holder,
        message="; ".join(texts),
    )
