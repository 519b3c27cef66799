import pytest

from tests.controller.bad_night import play

FOUND_FAULTS = (51, 108, 182)


@pytest.mark.parametrize("seed", [*range(30), *FOUND_FAULTS])
def test_a_service_outlives_a_sequence_of_faults(seed: int) -> None:
    play(seed)
