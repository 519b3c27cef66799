"""The schema, the parser and the writer that are derived from the fields of a dataclass."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from enum import StrEnum
from typing import Annotated

import pytest

from clickhouse_byoc.contract.objects import warehouse_from
from clickhouse_byoc.contract.schemas.fields import INLINE, MINUTES, Field, flag, stored
from clickhouse_byoc.contract.schemas.parts import record
from clickhouse_byoc.contract.schemas.records import read, schema_of, write
from clickhouse_byoc.contract.service_status import service_status_of
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of
from clickhouse_byoc.errors import UnreadableObjectError


class Colour(StrEnum):
    RED = "red"
    BLUE = "blue"


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class Item:
    name: Annotated[str, Field("Its name.")]
    count: Annotated[int, Field("How many.")] = 1


@dataclass(frozen=True, kw_only=True)
class Times:
    seen_at: Annotated[datetime | None, Field("When.")] = None


@stored(sections={"timer": record("A timer.", {})})
@dataclass(frozen=True, kw_only=True)
class Sample:
    colour: Annotated[Colour, Field("Its colour.", defaulted=True)] = Colour.RED
    is_on: Annotated[bool, Field("On?", key="power", convert=flag(["on", "off"], true="on"))] = True
    after: Annotated[timedelta, Field("Wait.", key="timer.minutes", convert=MINUTES, minimum=0)]
    items: Annotated[tuple[Item, ...], Field("All.", items="One.")] = ()
    note: Annotated[str, Field("A note.", cut=3)] = "new"
    times: Annotated[Times, INLINE] = Times()
    unstored: int = 0


SAMPLE = Sample(
    colour=Colour.BLUE,
    is_on=False,
    after=timedelta(0),
    items=(Item(name="a"), Item(name="b", count=0)),
    note="",
    times=Times(seen_at=datetime(2026, 1, 2, tzinfo=UTC)),
)
STORED = {
    "colour": "blue",
    "power": "off",
    "timer": {"minutes": 0},
    "items": [{"name": "a"}, {"name": "b", "count": 0}],
    "note": "",
    "seenAt": "2026-01-02T00:00:00Z",
}
MINIMAL = {"timer": {"minutes": 5}}


def test_the_schema_has_each_stored_field():
    def described(kind, description, **more):
        return {"type": kind, "description": description, **more}

    item = {"name": described("string", "Its name."), "count": described("integer", "How many.")}
    minutes = {"minutes": described("integer", "Wait.", minimum=0)}
    assert schema_of(Sample) == {
        "type": "object",
        "properties": {
            "colour": described("string", "Its colour.", enum=["red", "blue"], default="red"),
            "power": described("string", "On?", enum=["on", "off"]),
            "timer": record("A timer.", minutes, required=["minutes"]),
            "items": described("array", "All.", items=record("One.", item, required=["name"])),
            "note": described("string", "A note."),
            "seenAt": described("string", "When.", format="date-time"),
        },
    }


def test_zero_and_empty_text_are_not_taken_for_absent_values():
    assert write(SAMPLE) == STORED
    assert read(Sample, STORED) == SAMPLE


def test_absent_and_null_fields_get_their_defaults_and_unknown_ones_are_ignored():
    found = read(Sample, MINIMAL | {"colour": None, "future": 1, "unstored": 1})

    assert found == Sample(after=timedelta(minutes=5))


def test_a_patch_removes_what_has_no_value_and_shortens_long_text():
    assert write(Item(name="a")) == {"name": "a", "count": None}
    written = write(Sample(after=timedelta(minutes=5), note="abcdef"))
    assert (written["seenAt"], written["note"]) == (None, "abc")


@pytest.mark.parametrize("lenient", [False, True])
def test_a_missing_required_field_is_named(lenient):
    with pytest.raises(KeyError, match="minutes"):
        read(Sample, {}, lenient=lenient)


def test_an_unknown_word_fails_unless_reading_is_lenient():
    newer = MINIMAL | {"colour": "green", "note": "n"}

    with pytest.raises(ValueError, match="green"):
        read(Sample, newer)
    assert read(Sample, newer, lenient=True) == Sample(after=timedelta(minutes=5), note="n")


def test_a_status_of_a_newer_release_is_shown_but_not_acted_upon():
    recovery = {"request": "1", "phase": "Newer", "startedAt": "2026-01-02T00:00:00Z"}
    warehouse = {"spec": {}, "status": {"phase": "Newer", "recovery": recovery, "services": 2}}
    service = {"status": {"op": {"state": "Newer"}, "scaling": {"askedBy": "newer", "rule": "r"}}}

    shown = warehouse_status_of(warehouse)
    assert (shown.phase, shown.services, shown.recovery) == ("Newer", 2, None)
    shown = service_status_of(service)
    assert (shown.op.state, shown.scaling.rule) == ("Newer", "r")
    with pytest.raises(UnreadableObjectError, match="Newer"):
        warehouse_from(warehouse)
