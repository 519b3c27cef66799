import pytest

from tests.controller.bad_night import RoutedNight, SharingNight, play

FOUND_FAULTS = (51, 108, 182)


@pytest.mark.parametrize("seed", [*range(30), *FOUND_FAULTS])
def test_a_service_outlives_a_sequence_of_faults(seed: int) -> None:
    play(seed)


@pytest.mark.parametrize("seed", range(15))
def test_a_client_finds_its_rows_or_gets_no_answer(seed: int) -> None:
    play(seed, RoutedNight)


def test_a_service_that_shares_its_data_outlives_them_too() -> None:
    nights = [play(seed, SharingNight) for seed in range(15)]
    assert sum(bool(night.seeded) for night in nights) >= 5
