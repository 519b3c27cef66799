"""Reads scheduled scaling rules from a file in the format of a Service's spec."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import date
from pathlib import Path
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.cli.errors import UsageError

if TYPE_CHECKING:
    from clickhouse_byoc.contract.schemas.parts import Schema
    from clickhouse_byoc.scaling.schedule import Entry

RIGHT = "Use a list such as [{name: morning, at: '07:30', memoryGib: 64}]."
CLOCK = re.compile(r"(\d?\d:\d\d)(:00)?")
MAX_SHOWN_LENGTH = 60


def rules_in(file: Path, today: date) -> list[dict[str, Any]]:
    """Normalizes the rules to the spelling of a Service's spec."""
    from clickhouse_byoc.common.text_files import FileError
    from clickhouse_byoc.common.yaml_files import plain_value, read_nodes
    from clickhouse_byoc.contract.scaling import MAX_SCHEDULE_RULES
    from clickhouse_byoc.scaling.schedule import problems

    try:
        rules = plain_value(read_nodes(file))
    except FileError as error:
        raise UsageError(f"Cannot read {file}: {error}.", RIGHT) from error
    for key in ("spec", "schedule"):  # a whole Service or part of one
        if isinstance(rules, dict) and key in rules:
            rules = rules[key]
    if isinstance(rules, dict):
        rules = [rules]  # a single rule
    if not rules or not isinstance(rules, list):
        raise UsageError(f"{file} does not contain a list of rules.", RIGHT)
    if len(rules) > MAX_SCHEDULE_RULES:
        raise UsageError(
            f"{file} has {len(rules):,} rules.", f"The maximum is {MAX_SCHEDULE_RULES}."
        )
    rules = [normalize_rule(rule) if isinstance(rule, dict) else rule for rule in rules]
    entries = [entry_of(f"{file}, rule {number}", rule) for number, rule in enumerate(rules, 1)]
    wrong = list(problems(entries, today))
    if wrong:
        raise UsageError(f"{file}: {' '.join(wrong)}", RIGHT)
    return rules


def normalize_rule(rule: dict[str, Any]) -> dict[str, Any]:
    """Converts 7:30 to 07:30 and Sunday to Sun, and drops keys without a value."""
    found = {name: value for name, value in rule.items() if value is not None}
    for name, value in found.items():
        text = value.strip() if isinstance(value, str) else ""
        if name in ("at", "until") and (clock := CLOCK.fullmatch(text)):
            midnight = name == "until" and clock[1] == "24:00"
            found[name] = "00:00" if midnight else clock[1].rjust(len("07:30"), "0")
        elif name in ("memoryGib", "replicas") and re.fullmatch(r"\d{1,9}", text, re.ASCII):
            found[name] = int(text)
        elif name == "timeZone" and text:
            found[name] = zone(text)
        elif name == "days":
            days = value if isinstance(value, list) else re.split(r"\s*,\s*", text)
            found[name] = [each for day in days for each in days_of(day)]
    return found


def zone(typed: str) -> str:
    """Time zone names are accepted in any letter case."""
    from zoneinfo import available_timezones

    known = available_timezones()
    if typed in known:
        return typed
    return next((each for each in known if each.casefold() == typed.casefold()), typed)


def days_of(typed: Any) -> Iterator[Any]:
    """Accepts a day such as Sunday or a range such as Mon-Fri."""
    from clickhouse_byoc.contract.scaling import DAYS

    names = dict(zip(DAY_NAMES, DAYS, strict=True))
    parts = [part.strip().casefold() for part in str(typed).split("-")]
    ends = [day for part in parts for name, day in names.items() if part in (name, day.casefold())]
    if len(ends) != len(parts) or len(ends) > 2:
        yield typed
        return
    first, last = DAYS.index(ends[0]), DAYS.index(ends[-1])
    yield from (DAYS[(first + n) % 7] for n in range((last - first) % 7 + 1))


DAY_NAMES = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")


def entry_of(where: str, rule: Any) -> Entry:
    """Validates a rule against the Service schema, as the cluster does."""
    from clickhouse_byoc.contract.service_spec import SPEC
    from clickhouse_byoc.warehouses.lifecycle.scaling_settings import entry_from

    schema: Schema = SPEC["properties"]["schedule"]["items"]
    fields: dict[str, Schema] = schema["properties"]
    if not isinstance(rule, dict):
        raise UsageError(f"{where} is not a mapping.", RIGHT)
    for name in schema["required"]:
        if name not in rule:
            raise UsageError(f"{where} has no {name}.", RIGHT)
    for name, value in rule.items():
        if name not in fields:
            raise UsageError(
                f"{where}: unknown field {name}.", f"Valid fields: {', '.join(fields)}."
            )
        if not fits(value, fields[name]):
            shown = (
                repr(value)
                if len(repr(value)) <= MAX_SHOWN_LENGTH
                else f"{repr(value)[:MAX_SHOWN_LENGTH]}..."
            )
            raise UsageError(
                f"{where}: {name} is {shown}.", f"It must be {describe_valid_values(fields[name])}."
            )
    if ("replicas" in rule) == ("memoryGib" in rule):
        both = "both replicas and" if "replicas" in rule else "neither replicas nor"
        raise UsageError(f"{where} sets {both} memoryGib.", "Set one of them.")
    return entry_from(rule)


def fits(value: Any, schema: Schema) -> bool:
    match schema["type"]:
        case "integer":
            return (
                type(value) is int
                and schema["minimum"] <= value <= schema["maximum"]
                and value % schema.get("multipleOf", 1) == 0
            )
        case "array":
            listed = isinstance(value, list) and all(fits(each, schema["items"]) for each in value)
            return listed and len(value) == len(set(value))
    if not isinstance(value, str) or value not in schema.get("enum", [value]):
        return False
    length = schema.get("minLength", 0) <= len(value) <= schema.get("maxLength", MAX_SHOWN_LENGTH)
    return length and re.search(schema.get("pattern", ""), value) is not None


def describe_valid_values(schema: Schema) -> str:
    match schema["type"]:
        case "integer":
            step = f" in steps of {schema['multipleOf']}" if "multipleOf" in schema else ""
            return f"a whole number from {schema['minimum']} to {schema['maximum']}{step}"
        case "array":
            return f"a list of different days: {', '.join(schema['items']['enum'])}"
    if "pattern" in schema:
        return "a time such as '07:30'"
    return f"text of up to {schema['maxLength']} characters, in quotes if it is a number"
