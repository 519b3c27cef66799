"""What was seen is the killed engine's only where it is this deployment's and not recorded yet."""

from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.components.aws.inventory import Mark
from clickhouse_byoc.infra.aws.pending.candidate import Candidate, CreationState
from clickhouse_byoc.infra.aws.pending.ownership import classify_candidates
from clickhouse_byoc.infra.pending.plan import LookupStatus

OURS = {"clickhouse-byoc-deployment": "acme", "Name": "acme-x"}
THEIRS = {"clickhouse-byoc-deployment": "other"}
IT = Candidate(id="vpc-1", tags=OURS)

CASES = {
    "nothing": ((), Mark.TAGS, LookupStatus.ABSENT),
    "one of ours": ((IT,), Mark.TAGS, LookupStatus.THERE),
    "one of ours that is not ready": (
        (Candidate(id="vpc-1", tags=OURS, life=CreationState.MAKING),),
        Mark.TAGS,
        LookupStatus.MAKING,
    ),
    "one of ours that failed": (
        (Candidate(id="vpc-1", tags=OURS, life=CreationState.FAILED),),
        Mark.TAGS,
        LookupStatus.FAILED,
    ),
    "one that is recorded": ((Candidate(id="vpc-0", tags=OURS),), Mark.TAGS, LookupStatus.ABSENT),
    "one that is recorded by another form of its id": (
        (Candidate(id="rtb_10.0.0.0/8", also=("vpc-0",)),),
        Mark.HOLDER,
        LookupStatus.ABSENT,
    ),
    "one beside one that is recorded": (
        (IT, Candidate(id="vpc-0", tags=OURS)),
        Mark.TAGS,
        LookupStatus.THERE,
    ),
    "two": ((IT, Candidate(id="vpc-2", tags=OURS)), Mark.TAGS, LookupStatus.SEVERAL),
    "one without tags": ((Candidate(id="acme-x"),), Mark.TAGS, LookupStatus.FOREIGN),
    "one without tags of those that are tagged later": (
        (Candidate(id="acme-x"),),
        Mark.TAGS_LATER,
        LookupStatus.THERE,
    ),
    "one with other tags of those that are tagged later": (
        (Candidate(id="acme-x", tags={"team": "data"}),),
        Mark.TAGS_LATER,
        LookupStatus.FOREIGN,
    ),
    "one of another deployment": (
        (Candidate(id="acme-x", tags=THEIRS),),
        Mark.TAGS,
        LookupStatus.FOREIGN,
    ),
    "one of another deployment, tagged later": (
        (Candidate(id="acme-x", tags=THEIRS),),
        Mark.TAGS_LATER,
        LookupStatus.FOREIGN,
    ),
    "a part of what is ours": ((Candidate(id="rtb_10.0.0.0/8"),), Mark.HOLDER, LookupStatus.THERE),
    "a part that belongs to something else": (
        (Candidate(id="alias/x", stranger="names another key"),),
        Mark.HOLDER,
        LookupStatus.FOREIGN,
    ),
}


@pytest.mark.parametrize(("seen", "mark", "fate"), CASES.values(), ids=CASES.keys())
def test_whether_it_is_what_was_being_made(
    seen: tuple[Candidate, ...], mark: Mark, fate: LookupStatus
) -> None:
    found = classify_candidates(seen, mark, deployment="acme", recorded={"vpc-0"})
    assert found.fate is fate
    assert bool(found.id) == (fate not in (LookupStatus.ABSENT, LookupStatus.SEVERAL))


def test_it_says_whose_a_stranger_is_and_what_cannot_be_told_apart() -> None:
    why = classify_candidates(
        (Candidate(id="r", tags=THEIRS),), Mark.TAGS, deployment="acme", recorded=()
    ).why
    assert why == "r belongs to deployment other"
    untagged = classify_candidates(
        (Candidate(id="r"),), Mark.TAGS, deployment="acme", recorded=()
    ).why
    assert "does not have the tag clickhouse-byoc-deployment" in untagged
    two = (IT, Candidate(id="vpc-2", tags=OURS))
    assert "vpc-1, vpc-2" in classify_candidates(two, Mark.TAGS, deployment="acme", recorded=()).why


BEGAN = datetime(2026, 11, 21, 12, 0, tzinfo=UTC)
AGES = {
    "made since": (
        Candidate(id="r", tags=OURS, made_at=BEGAN + timedelta(hours=1)),
        LookupStatus.THERE,
    ),
    "made as clocks differ": (
        Candidate(id="r", tags=OURS, made_at=BEGAN - timedelta(minutes=5)),
        LookupStatus.THERE,
    ),
    "made before": (
        Candidate(id="r", tags=OURS, made_at=BEGAN - timedelta(minutes=5, seconds=1)),
        LookupStatus.FOREIGN,
    ),
    "nobody tells when": (Candidate(id="r", tags=OURS), LookupStatus.THERE),
    "in use": (Candidate(id="r", tags=OURS, in_use="has subnets"), LookupStatus.FOREIGN),
}


@pytest.mark.parametrize(("seen", "fate"), AGES.values(), ids=AGES.keys())
def test_a_second_stack_of_the_same_name_takes_nothing_of_the_first(
    seen: Candidate, fate: LookupStatus
) -> None:
    found = classify_candidates(
        (seen,), Mark.TAGS, deployment="acme", recorded=(), not_before=BEGAN
    )
    assert found.fate is fate
    assert ("another stack with the same name" in found.why) == (fate is LookupStatus.FOREIGN)
    killed = classify_candidates((seen,), Mark.TAGS, deployment="acme", recorded=())
    assert killed.fate is LookupStatus.THERE, "an engine recorded that it was making it"
