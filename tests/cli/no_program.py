"""Stands in for the package of the Pulumi program: it knows no problem and finds nothing."""

from __future__ import annotations

from typing import Any

import pytest

CONFIGURATION_PROBLEMS = "clickhouse_byoc.infra.config.file_problems.configuration_problems"
FIXED_CHANGES = "clickhouse_byoc.infra.fixed.guard.problems"
PROFILE_OF_STACK = "clickhouse_byoc.infra.access.profile.profile"
CREATED = "clickhouse_byoc.infra.pending.find.look_up_pending"
LEFTOVERS = "clickhouse_byoc.infra.orphans.search.find_leftovers"
ANSWERS: dict[str, Any] = {
    CONFIGURATION_PROBLEMS: None,
    FIXED_CHANGES: None,
    "clickhouse_byoc.infra.preflight.before_up.account_problems": None,
    PROFILE_OF_STACK: None,
    CREATED: {},
    LEFTOVERS: (True, {}, []),
}


def no_program(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ANSWERS:
        monkeypatch.setattr(name, lambda *_, _name=name, **__: ANSWERS[_name])
