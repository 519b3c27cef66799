"""What of a plan on Google Cloud is danger."""

from __future__ import annotations

from typing import Any

import pytest

from control.cli.ci.risks.danger import RiskCategory
from tests.control.cli.ci.planned import step
from tests.control.cli.ci.test_danger import found

BUCKET = "gcp:storage/bucket:Bucket"
CLUSTER = "gcp:container/cluster:Cluster"
DAY_S = 86400
NAMED = {"name": "data"}
KEPT = NAMED | {"softDeletePolicy": {"retentionDurationSeconds": 7 * DAY_S}}


def test_a_deleted_bucket_is_lost_data() -> None:
    [(kind, text)] = found(step(BUCKET, NAMED))
    assert (kind, "every object in the bucket" in text) == (RiskCategory.DATA, True)


WEAKER: dict[str, tuple[str, dict[str, Any], dict[str, Any], str]] = {
    "a bucket that may go": (BUCKET, NAMED, NAMED | {"forceDestroy": True}, "with its objects"),
    "a bucket without soft deletion": (BUCKET, KEPT, NAMED, "instead of 604800 seconds"),
    "a cluster that may go": (
        CLUSTER,
        {"deletionProtection": True},
        {"deletionProtection": False},
        "can now be deleted",
    ),
}


@pytest.mark.parametrize(("type_", "old", "new", "said"), WEAKER.values(), ids=WEAKER.keys())
def test_less_protection_is_told(
    type_: str, old: dict[str, Any], new: dict[str, Any], said: str
) -> None:
    assert [said in text for _, text in found(step(type_, old=old, new=new))] == [True]
