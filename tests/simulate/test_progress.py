"""Progress of a long simulation, where stderr is no terminal."""

import pytest

from clickhouse_byoc.cli.simulate.progress import QUIET_S, steps


def test_a_short_simulation_is_silent(capsys: pytest.CaptureFixture[str]) -> None:
    with steps() as running:
        running.report("playing a day")(0.5)
    assert capsys.readouterr() == ("", "")


def test_a_long_one_names_each_step_once(capsys: pytest.CaptureFixture[str]) -> None:
    with steps() as running:
        running.started_s -= QUIET_S
        for step in ("reading a file", "playing a year"):
            for share in (0.1, 0.7):
                running.report(step)(share)
    assert capsys.readouterr() == ("", "reading a file\nplaying a year\n")
