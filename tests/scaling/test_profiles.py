import pytest

from clickhouse_byoc.scaling.profiles import largest_on, profiles

GIB = 1024**3
SIZES = {
    "no replica fits": (4, []),
    "the smallest": (8, [8]),
    "between two powers": (28, [8, 16, 28]),
    "a power of two": (64, [8, 16, 32, 64]),
    "the largest replica": (356, [8, 16, 32, 64, 128, 256, 356]),
}


@pytest.mark.parametrize(("largest_gib", "expected"), SIZES.values(), ids=SIZES.keys())
def test_profiles_of_nodes(largest_gib: int, expected: list[int]) -> None:
    assert [each.memory_gib for each in profiles(largest_gib)] == expected


def test_a_node_keeps_room_for_its_own_pods() -> None:
    assert largest_on(7910, 32718716928) == 28
    assert largest_on(3920, 15538847744) == 12
    assert largest_on(400, 8 * GIB) == 0
