"""Validates a document and returns its configuration, or reports all of its problems."""

import copy
from collections.abc import Collection, Mapping
from itertools import islice
from typing import Any

from pydantic import ValidationError
from pydantic_core import ErrorDetails

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.infra.config.clouds import AnyConfig, checks_of, model_of
from clickhouse_byoc.infra.config.messages import Messages, clean
from clickhouse_byoc.infra.config.model_fields import Path, field_at, value_at
from clickhouse_byoc.infra.config.problem import MAX_PROBLEMS, ConfigError
from clickhouse_byoc.infra.config.section import Section
from clickhouse_byoc.infra.config.spelling import NOTHING_TYPED, LiteralTexts, normalize


def parse(
    document: Mapping[str, Any],
    *,
    source: str = "configuration",
    secret_keys: frozenset[str] = frozenset(),
    typed: LiteralTexts = NOTHING_TYPED,
    unknown: Collection[Path] = (),
) -> AnyConfig:
    """Validate the keys of the byoc: namespace. Values of `secret_keys` are never shown.

    Invalid fields are removed before the checks that compare fields, so that one run reports all
    problems. Fields at the `unknown` paths hold stand-ins, so findings about them are skipped.
    """
    model = model_of(document)
    document, lost = normalize(document, model, typed)
    messages = Messages(model=model, document=document, secret_keys=secret_keys)
    problems = [messages.of_error(error) for error in lost[:MAX_PROBLEMS]]
    suspects = {_field_path(error) for error in lost}
    document = _without_invalid_fields(document, lost, model)
    messages = Messages(model=model, document=document, secret_keys=secret_keys)
    try:
        config = model.model_validate(document)
    except ValidationError as invalid:
        errors = _own_errors(invalid.errors(include_url=False))
        if unknown_cloud := [error for error in errors if error["loc"] == ("cloud",)]:
            # The other keys were checked for a cloud that may not be the intended one.
            raise ConfigError(source, tuple(map(messages.of_error, unknown_cloud))) from None
        problems += [messages.of_error(error) for error in errors[:MAX_PROBLEMS]]
        if len(problems) >= MAX_PROBLEMS:
            raise ConfigError(source, tuple(problems)) from None
        suspects |= {_field_path(error) for error in errors}
        try:
            config = model.model_validate(_without_invalid_fields(document, errors, model))
        except ValidationError:
            raise ConfigError(source, tuple(problems)) from None
    found = (
        messages.of_finding(finding)
        for check in checks_of(config)
        for finding in check(config)
        if finding.path not in unknown
        and not any(_touches(path, suspects) for path in (finding.path, *finding.also))
    )
    problems += islice(found, MAX_PROBLEMS)
    if problems:
        raise ConfigError(source, tuple(problems))
    return config


def _own_errors(errors: list[ErrorDetails]) -> list[ErrorDetails]:
    """Pydantic also reports a list with invalid entries as too short; drop that error."""
    entries = {error["loc"][:end] for error in errors for end in range(len(error["loc"]))}
    return [e for e in errors if e["type"] != "too_short" or e["loc"] not in entries]


def _field_path(error: ErrorDetails) -> Path:
    """The field that holds the error; for an entry of a list, the list."""
    path = clean(error["loc"])
    while len(path) > 1 and isinstance(path[-1], int):
        path = path[:-1]
    return path


def _without_invalid_fields(
    document: Mapping[str, Any], errors: list[ErrorDetails], model: type[Section]
) -> Document:
    """The document without its invalid fields; required ones get an example value."""
    rest = copy.deepcopy(dict(document))
    for error in errors:
        path = _field_path(error)
        parent = value_at(rest, path[:-1])
        if not isinstance(parent, dict):
            continue
        field = field_at(model, path)
        parent.pop(path[-1], None)
        if field is not None and field.is_required():
            parent[path[-1]] = copy.deepcopy(field.examples[0]) if field.examples else None
    return rest


def _touches(path: Path, suspects: set[Path]) -> bool:
    return any(
        path[: len(suspect)] == suspect or suspect[: len(path)] == path for suspect in suspects
    )
