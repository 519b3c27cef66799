from dataclasses import replace

import pytest

from clickhouse_byoc.scaling.seeds import Doubt
from clickhouse_byoc.seeding.verification import MAX_SAMPLES, ActivePart, Table, compare, samples

STARTED_AT = 100
EARLY, LATE = ActivePart(rows=5, written_at=100), ActivePart(rows=5, written_at=101)
EMPTY = replace(EARLY, rows=0)


def table(**parts: ActivePart) -> Table:
    return Table(database="shop", name="t", definition="1", parts=parts)


ONE = table(a_1_1_0=EARLY)
LACKS = Doubt("it lacks part a_1_1_0 of shop.t")
CASES = {
    "equal": (ONE, ONE, None),
    "merged here": (table(a_0_2_1=LATE), ONE, None),
    "merged there": (ONE, table(a_0_2_1=LATE), None),
    "inserted since": (ONE, table(a_1_1_0=EARLY, a_2_2_0=LATE), None),
    "an empty part": (ONE, table(a_1_1_0=EARLY, a_2_2_0=EMPTY), None),
    "no parts": (table(), ONE, LACKS),
    "only its neighbours": (table(a_0_0_0=LATE, a_2_2_0=LATE), ONE, LACKS),
    "the same blocks of another partition": (table(A_0_2_1=LATE), ONE, LACKS),
    "a missed mutation": (
        ONE,
        table(a_1_1_0_2=EARLY),
        Doubt("it lacks part a_1_1_0_2 of shop.t"),
    ),
    "a missed drop": (ONE, table(), Doubt("its source lacks part a_1_1_0 of shop.t")),
    "a missed ALTER": (
        ONE,
        replace(ONE, definition="2"),
        Doubt("its definition of shop.t differs from that of its source"),
    ),
    "other rows, besides a passing doubt": (
        replace(table(a_1_1_0=replace(EARLY, rows=4)), definition="2"),
        ONE,
        Doubt("part a_1_1_0 of shop.t has 4 rows instead of 5", final=True),
    ),
}


@pytest.mark.parametrize(("own", "source", "expected"), CASES.values(), ids=CASES.keys())
def test_comparison(own: Table, source: Table, expected: Doubt | None) -> None:
    assert compare({"u": own}, {"u": source}, STARTED_AT) == expected


def test_both_have_the_same_tables() -> None:
    assert compare({}, {"u": ONE}, STARTED_AT) == Doubt("it lacks the table shop.t")
    assert compare({"u": ONE}, {}, STARTED_AT) == Doubt("its source has no table shop.t")


def test_samples_are_the_oldest_seeded_parts_of_each_table() -> None:
    large = table(**{f"a_{n}_{n}_0": replace(EARLY, written_at=99 - n) for n in range(50)})
    small = table(**{"b_1_1_0": EARLY, "b_2_2_0": LATE, "patch-1-b_3_3_0": EARLY})
    tables = {"small": small, "large": large}
    names = [name for _, name in samples(tables, tables, STARTED_AT)]
    assert names[:4] == ["a_49_49_0", "b_1_1_0", "a_48_48_0", "a_47_47_0"]
    assert len(names) == MAX_SAMPLES
