"""Reads permissions from exported states, policy documents, templates and folders of them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from control.cli.ci.aws.iam_document import UnreadableError, rights_of_document
from control.cli.ci.permissions.diff import PermissionChange, difference
from control.cli.ci.permissions.grants import Granting, grantings
from control.cli.ci.permissions.rights import Right
from control.cli.ci.plans.steps import Step
from control.cli.errors import UsageError
from control.operations.deployments.events import Change
from control.operations.deployments.layers import resource_of
from control.text_files import FileError, read_json

URN_PARTS = 4

Holders = Mapping[str, frozenset[Right]]


def compared(old: Holders, new: Holders) -> list[PermissionChange]:
    changes = [
        difference(holder, old.get(holder, ()), new.get(holder, ()))
        for holder in sorted({*old, *new})
    ]
    return [change for change in changes if not change.empty]


def read_holders(path: Path) -> Holders:
    """Reads every document in a file, or in the JSON files of a folder, by holder."""
    files = sorted(path.rglob("*.json")) if path.is_dir() else [path]
    if not files:
        raise UsageError(f"There is no JSON file in {path}.")
    found: dict[str, set[Right]] = defaultdict(set)
    for file in files:
        name = str(file.relative_to(path).with_suffix("")) if path.is_dir() else ""
        for granting in grantings_in(file, read(file), name):
            found[granting.holder] |= granting.rights
    if not found:
        raise UsageError(
            f"{path} contains no permissions.",
            "Pass the output of `pulumi stack export`, or JSON that contains policy documents.",
        )
    return {holder: frozenset(rights) for holder, rights in found.items()}


def read(file: Path) -> Any:
    try:
        return read_json(file)
    except FileError as error:
        raise UsageError(
            f"Cannot read {file}: {error}.", "Pass a JSON file, such as from `pulumi stack export`."
        ) from error


def grantings_in(file: Path, content: Any, name: str) -> Iterator[Granting]:
    if isinstance(content, Mapping) and isinstance(content.get("deployment"), Mapping):
        yield from of_state(file, content["deployment"])
        return
    for holder, document in documents(name, content):
        try:
            rights = frozenset(rights_of_document(document))
        except UnreadableError as error:
            raise UsageError(f"{file}, {holder}: {error}.") from None
        yield Granting(holder=holder, rights=rights)


def of_state(file: Path, deployment: Mapping[str, Any]) -> Iterator[Granting]:
    rows = deployment.get("resources") or []
    for number, row in enumerate(rows if isinstance(rows, list) else [rows], start=1):
        if not is_resource(row):
            raise UsageError(
                f"{file} is not an exported state: resource {number} has no urn or inputs.",
                "Create one with `pulumi stack export`.",
            )
        if row.get("custom") and not row.get("delete"):
            inputs = row.get("inputs") or {}
            step = Step(resource=resource_of(row["urn"]), change=Change.CREATE, new=inputs)
            yield from grantings(step, inputs)


def is_resource(row: object) -> bool:
    return (
        isinstance(row, Mapping)
        and isinstance(row.get("urn"), str)
        and row["urn"].count("::") >= URN_PARTS - 1
        and isinstance(row.get("inputs") or {}, Mapping)
    )


def documents(path: str, content: Any) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Finds policy documents at any depth, named by their path."""
    if isinstance(content, Mapping):
        if "Statement" in content:
            yield path or "the document", content
            return
        for key, value in content.items():
            yield from documents(f"{path}/{key}" if path else str(key), value)
    elif isinstance(content, list):
        for index, value in enumerate(content):
            yield from documents(f"{path}[{index}]", value)
