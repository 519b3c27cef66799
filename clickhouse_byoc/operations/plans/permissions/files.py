"""Reads permissions from exported states, policy documents, templates and folders of them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.text_files import FileError, read_json
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.state_layers import resource_of
from clickhouse_byoc.operations.deployments.events import Change
from clickhouse_byoc.operations.plans.clouds import CLOUDS
from clickhouse_byoc.operations.plans.permissions.diff import PermissionChange, difference
from clickhouse_byoc.operations.plans.permissions.grant import Grant
from clickhouse_byoc.operations.plans.permissions.grants import grants_of
from clickhouse_byoc.operations.plans.permissions.rights import Right
from clickhouse_byoc.operations.plans.steps import Step

URN_PARTS = 4

Holders = Mapping[str, frozenset[Right]]


def compare_holders(old: Holders, new: Holders) -> list[PermissionChange]:
    changes = [
        difference(holder, old.get(holder, ()), new.get(holder, ()))
        for holder in sorted({*old, *new})
    ]
    return [change for change in changes if not change.is_empty]


def read_holders(path: Path) -> Holders:
    """Reads every document in a file, or in the JSON files of a folder, by holder."""
    files = sorted(path.rglob("*.json")) if path.is_dir() else [path]
    if not files:
        raise InvalidRequestError(f"There is no JSON file in {path}.")
    found: dict[str, set[Right]] = defaultdict(set)
    for file in files:
        name = str(file.relative_to(path).with_suffix("")) if path.is_dir() else ""
        for grant in grants_in(file, read(file), name):
            found[grant.holder] |= grant.rights
    if not found:
        raise InvalidRequestError(
            f"{path} contains no permissions.",
            "Pass the output of `pulumi stack export`, or JSON that contains policy documents.",
        )
    return {holder: frozenset(rights) for holder, rights in found.items()}


def read(file: Path) -> Any:
    try:
        return read_json(file)
    except FileError as error:
        raise InvalidRequestError(
            f"Cannot read {file}: {error}.", "Pass a JSON file, such as from `pulumi stack export`."
        ) from error


def grants_in(file: Path, content: Any, name: str) -> Iterator[Grant]:
    if isinstance(content, Mapping) and isinstance(content.get("deployment"), Mapping):
        yield from of_state(file, content["deployment"])
        return
    for cloud in CLOUDS:
        for grant in cloud.documents(name, content) if cloud.documents else ():
            if grant.unreadable:
                raise InvalidRequestError(f"{file}, {grant.unreadable[0]}.")
            yield grant


def of_state(file: Path, deployment: Mapping[str, Any]) -> Iterator[Grant]:
    rows = deployment.get("resources") or []
    for number, row in enumerate(rows if isinstance(rows, list) else [rows], start=1):
        if not is_resource(row):
            raise InvalidRequestError(
                f"{file} is not an exported state: resource {number} has no urn or inputs.",
                "Create one with `pulumi stack export`.",
            )
        if row.get("custom") and not row.get("delete"):
            inputs = row.get("inputs") or {}
            step = Step(resource=resource_of(row["urn"]), change=Change.CREATE, new=inputs)
            yield from grants_of(step, inputs)


def is_resource(row: object) -> bool:
    return (
        isinstance(row, Mapping)
        and isinstance(row.get("urn"), str)
        and row["urn"].count("::") >= URN_PARTS - 1
        and isinstance(row.get("inputs") or {}, Mapping)
    )
