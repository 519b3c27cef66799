"""Stands in for the package of the Pulumi program: it knows no problem and finds nothing."""

from __future__ import annotations

from typing import Any

import pytest

from clickhouse_byoc.operations.deployments import program

ANSWERS: dict[str, Any] = {
    "configuration_problems": None,
    "fixed_changes": None,
    "account_problems": None,
    "profile": None,
    "created": {},
    "leftovers": (True, {}, []),
}


def no_program(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ANSWERS:
        monkeypatch.setattr(program, name, lambda *_, _name=name, **__: ANSWERS[_name])
