"""How the objects of a run of `byoc verify` are recognized. Only these are ever deleted for it."""

import re
from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.contract.names import GROUP

MARK_LABEL, MARK = f"{GROUP}/created-by", "verify"
RUN_LABEL = f"{GROUP}/verification"
RUN_PATTERN = r"verify-[0-9a-f]{6}"
DATA_LEFT = "DataLeft"
"""Reason of an event: files of a run's warehouse could not be erased."""


def run_of(meta: Mapping[str, Any]) -> str:
    """Returns the run that created an object; empty for any other object. Someone's copy of such an
    object has the labels, but another name."""
    labels = meta.get("labels") or {}
    run: str = labels.get(RUN_LABEL, "")
    return run if labels.get(MARK_LABEL) == MARK and is_named_after(run, meta["name"]) else ""


def is_named_after(run: str, name: str) -> bool:
    return re.fullmatch(RUN_PATTERN, run) is not None and name in (run, copy_of(run))


def copy_of(run: str) -> str:
    """The name of the restored warehouse and of its service."""
    return f"{run}-copy"


def labels_of(run: str) -> dict[str, str]:
    return {MARK_LABEL: MARK, RUN_LABEL: run}
