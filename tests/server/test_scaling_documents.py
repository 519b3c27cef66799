from typing import Any

import pytest

from clickhouse_byoc.contract.documents import DRAFT
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.operations.services.weekly_schedule import WeeklyEntry, rule
from clickhouse_byoc.server.api.responses import json_value
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.services.scaling_document import entry_id
from clickhouse_byoc.server.services.service_document import service_document

NIGHT = rule(WeeklyEntry(name="night", weekdays=(0, 6), start_hour=22, end_hour=6, replicas=2))
BIG = rule(WeeklyEntry(name="day", weekdays=(1,), start_hour=6, end_hour=24, memory_gib=32))
ACTIVE = {"rule": "night", "ruleEnds": "2026-01-04T06:00:00Z", "replicasBefore": 4}
BIG_NOW = {"rule": "day", "ruleEnds": "2026-01-05T00:00:00Z", "gibBefore": 16}
ENDED = {"rule": "night"}


def service(status: dict[str, Any] | None = None, **spec: Any) -> dict[str, Any]:
    memory = {"minGib": 16, "maxGib": 64, "gib": spec.pop("gib", 16)}
    return {
        "metadata": DRAFT | {"uid": "00000000-0000-4000-8000-000000000001"},
        "spec": {"warehouse": "lake", "role": "primary", "replicas": 4, "memory": memory, **spec},
        "status": {"scaling": status or {}},
    }


def shown(document: dict[str, Any]) -> dict[str, Any]:
    place = Infrastructure(cloud_provider="aws", deployment="a", region_id="r", account_id="1")
    return json_value(service_document(place, document, None))


BAND = {"horizontal": {"minReplicas": 2, "maxReplicas": 8}}
CASES = {
    "a range of memory": (service(), (16, 64, 4, 4), (16, 64, 4, 4)),
    "a range of replicas": (service(scaling=BAND), (16, 64, 2, 8), (16, 64, 2, 8)),
    "fewer replicas at night": (
        service(ACTIVE, replicas=2, schedule=[NIGHT, BIG]),
        (16, 64, 4, 4),
        (16, 64, 2, 2),
    ),
    "more memory by day": (
        service(BIG_NOW, gib=32, schedule=[NIGHT, BIG]),
        (16, 64, 4, 4),
        (32, 32, 4, 4),
    ),
    "after the night": (service(ENDED, schedule=[NIGHT]), (16, 64, 4, 4), (16, 64, 4, 4)),
    "a removed entry": (service(ACTIVE, replicas=2), (16, 64, 4, 4), (16, 64, 4, 4)),
}


@pytest.mark.parametrize(("document", "base", "effective"), CASES.values(), ids=CASES.keys())
def test_base_and_effective_sizes(document: dict, base: tuple, effective: tuple) -> None:
    fields = shown(document)
    current = fields["currentScaling"]
    names = ("MinReplicaMemoryGb", "MaxReplicaMemoryGb", "MinReplicas", "MaxReplicas")
    assert tuple(current[f"effective{name}"] for name in names) == effective
    number = fields.get("numReplicas")
    replicas = fields.get("minReplicas", number), fields.get("maxReplicas", number)
    assert (fields["minReplicaMemoryGb"], fields["maxReplicaMemoryGb"], *replicas) == base


def test_the_active_entry_is_named() -> None:
    document = service(ACTIVE, replicas=2, schedule=[NIGHT, BIG])
    fields = shown(document)
    night = str(entry_id(service_from(document), "night"))
    assert fields["currentScaling"]["activeEntryId"] == night
    [first, second] = fields["scalingSchedule"]["entries"]
    assert (first["id"], first["isActiveNow"], second["isActiveNow"]) == (night, True, False)
    assert (first["weekdays"], first["startHourUtc"], first["endHourUtc"]) == ([0, 6], 22, 6)
    assert (second["startHourUtc"], second["endHourUtc"]) == (6, 24)
