import pytest

from tests.control.controller.bad_night import play


@pytest.mark.parametrize("seed", range(40))
def test_a_service_outlives_a_sequence_of_faults(seed: int) -> None:
    play(seed)
