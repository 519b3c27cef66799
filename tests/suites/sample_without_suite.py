"""Collected only by tests/test_suites.py, which expects an error."""


def test_needs_pulumi(pulumi_cli) -> None:
    assert pulumi_cli.exists()
