"""Whether a resource that was found is the one that the engine was creating. Makes no API calls."""

from collections.abc import Collection, Iterable
from datetime import datetime

from clickhouse_byoc.components.aws.inventory import Mark
from clickhouse_byoc.infra.aws.pending.candidate import Candidate, CreationState
from clickhouse_byoc.infra.pending.plan import LookupResult, LookupStatus, is_older
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

FATES = {
    CreationState.READY: LookupStatus.THERE,
    CreationState.MAKING: LookupStatus.MAKING,
    CreationState.FAILED: LookupStatus.FAILED,
}


ANOTHER = "it belongs to another stack with the same name"
BEFORE = f"before this stack first requested it: {ANOTHER}"


def classify_candidates(
    seen: Iterable[Candidate],
    mark: Mark,
    *,
    deployment: str,
    recorded: Collection[str],
    not_before: datetime | None = None,
) -> LookupResult:
    """Resources whose IDs are in the state (`recorded`) are ignored.

    With `not_before`, the engine has no record of the creation, and a second stack with the same
    name would use the same tags. Resources that are older or in use then belong to that stack.
    """
    left = [each for each in seen if not {each.id, *each.also}.intersection(recorded)]
    for each in left:
        if not is_ours(each, mark, deployment):
            return LookupResult(
                fate=LookupStatus.FOREIGN, id=each.id, why=foreign_owner_reason(each)
            )
        if not_before and (why := earlier_owner_reason(each, not_before)):
            return LookupResult(fate=LookupStatus.FOREIGN, id=each.id, why=f"{each.id} {why}")
    if not left:
        return LookupResult(fate=LookupStatus.ABSENT)
    if len(left) > 1:
        several = ", ".join(sorted(each.id for each in left))
        return LookupResult(fate=LookupStatus.SEVERAL, why=f"{several}: delete all but one")
    return LookupResult(fate=FATES[left[0].life], id=left[0].id)


def is_ours(seen: Candidate, mark: Mark, deployment: str) -> bool:
    """A tag of another deployment takes precedence over everything else."""
    tag = seen.tags.get(DEPLOYMENT_TAG)
    if seen.stranger:
        return False
    if tag is not None or mark is Mark.TAGS:
        return tag == deployment
    return mark is Mark.HOLDER or not seen.tags


def earlier_owner_reason(seen: Candidate, not_before: datetime) -> str:
    if is_older(seen.made_at, not_before):
        return f"was created at {seen.made_at:%Y-%m-%d %H:%M} UTC, {BEFORE}"
    return f"{seen.in_use}: {ANOTHER}" if seen.in_use else ""


def foreign_owner_reason(seen: Candidate) -> str:
    tag = seen.tags.get(DEPLOYMENT_TAG)
    if seen.stranger:
        return f"{seen.id} {seen.stranger}"
    if tag is None:
        return f"{seen.id} does not have the tag {DEPLOYMENT_TAG}: rename or delete it"
    return f"{seen.id} belongs to deployment {tag}"
