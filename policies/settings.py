"""Levels, parameters and exemptions from policies/config.json."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from enum import StrEnum
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.text_files import FileError, read_json
from clickhouse_byoc.policies.errors import SettingsError
from clickhouse_byoc.policies.rule import Parameters, Row, Severity
from clickhouse_byoc.policies.shapes import as_list, is_list

PACK_NAME = "clickhouse-byoc"
LIST_UNKNOWN = "BYOC_POLICIES_LIST_UNKNOWN"
"""If this variable is set, a preview lists each check that waits for a value, not their number."""
FILE = Path(__file__).resolve().with_name("config.json")
"""The settings of a project that has none of its own."""
SECTIONS = {"ruleSet": int, "severities": dict, "rules": dict, "exemptions": list}
KINDS = {int: "a whole number", dict: "an object", list: "a list"}
NEVER = "never"
EXEMPTION_FIELDS = {"rule", "stack", "resource", "owner", "reason", "until"}


class Level(StrEnum):
    """What a violation does."""

    MANDATORY = "mandatory"
    ADVISORY = "advisory"
    DISABLED = "disabled"


@dataclass(frozen=True, kw_only=True)
class Exemption:
    rule: str
    stack: str
    """Pattern of stack names, such as local or prod-*."""
    resource: str
    """Pattern of resource names in the program."""
    owner: str
    reason: str
    until: date
    """The last day on which it applies; `date.max` if it never ends."""

    def holds(self, today: date) -> bool:
        return today <= self.until

    def covers(self, rule: str, stack: str, resource: str) -> bool:
        return (
            self.rule == rule
            and fnmatchcase(stack, self.stack)
            and fnmatchcase(resource, self.resource)
        )


@dataclass(frozen=True, kw_only=True)
class Settings:
    rule_set: int = 1
    """The newest set of rules that the project has adopted."""
    severities: Mapping[Severity, Level] = field(default_factory=dict)
    levels: Mapping[str, Level] = field(default_factory=dict)
    parameters: Mapping[str, Parameters] = field(default_factory=dict)
    exemptions: tuple[Exemption, ...] = ()

    def level(self, rule: Row) -> Level:
        """The rule's own level, or that of its severity; mandatory by default. The severity does
        not make a rule mandatory before the project has adopted its set."""
        level = self.severities.get(rule.severity, Level.MANDATORY)
        if level is Level.MANDATORY and rule.rule_set > self.rule_set:
            level = Level.ADVISORY
        return self.levels.get(rule.name, level)

    def parameters_of(self, rule: Row) -> Parameters:
        """The rule's defaults, with the configured values in their place. A single value counts as
        a list of one."""
        given = {**self.parameters.get(rule.extends, {}), **self.parameters.get(rule.name, {})}
        return {**rule.parameters} | {
            key: as_list(value) if is_list(rule.parameters.get(key)) else value
            for key, value in without_nulls(given).items()
        }

    def exempt(self, rule: str, stack: str, resource: str, today: date) -> bool:
        return any(e.holds(today) and e.covers(rule, stack, resource) for e in self.exemptions)

    def expiry_messages(self, stack: str, today: date) -> Iterator[str]:
        for exemption in self.exemptions:
            if fnmatchcase(stack, exemption.stack) and not exemption.holds(today):
                yield (
                    f"The exemption of {exemption.resource} from {exemption.rule} ended on"
                    f" {exemption.until}. Owner: {exemption.owner}. Reason: {exemption.reason}"
                )


def find_file(project: Path) -> Path:
    """The project's own settings if it has any, else the default ones."""
    own = project / "policies" / "config.json"
    return own if own.is_file() else FILE


def load(file: Path, rules: Mapping[str, Row]) -> Settings:
    """Read the file; one error lists everything that is wrong with it."""
    try:
        document = read_json(file)
    except FileError as error:
        raise SettingsError(f"{file}: {error}.") from error
    problems = list(find_problems(document, rules))
    if problems:
        raise SettingsError("\n".join([f"{file} is not valid:", *problems]))
    return parse(document)


def parse(document: Mapping[str, Any]) -> Settings:
    document = without_nulls(document)
    of_rules = document.get("rules", {})
    return Settings(
        rule_set=document.get("ruleSet", 1),
        severities={Severity(k): Level(v) for k, v in document.get("severities", {}).items()},
        levels={k: Level(v["level"]) for k, v in of_rules.items() if "level" in v},
        parameters={k: v["parameters"] for k, v in of_rules.items() if "parameters" in v},
        exemptions=tuple(
            Exemption(**{**row, "until": _last_day(row["until"])})
            for row in document.get("exemptions", [])
        ),
    )


def without_nulls(value: Any) -> Any:
    """A key whose value is null counts as missing."""
    if not isinstance(value, Mapping):
        return value
    return {key: without_nulls(each) for key, each in value.items() if each is not None}


def _last_day(until: str) -> date:
    return date.max if until == NEVER else date.fromisoformat(until)


def find_problems(document: Any, rules: Mapping[str, Row]) -> Iterator[str]:
    document = without_nulls(document)
    if wrong := list(_shape_problems(document)):
        yield from wrong
        return
    for section in sorted(document.keys() - SECTIONS):
        yield f"{section}: unknown section; use {', '.join(sorted(SECTIONS))}"
    for severity, level in document.get("severities", {}).items():
        if severity not in set(Severity):
            yield f"severities.{severity}: not a severity; use {', '.join(Severity)}"
        yield from _level_problems(f"severities.{severity}", level)
    for name, row in document.get("rules", {}).items():
        yield from _rule_problems(name, row, rules)
    for index, row in enumerate(document.get("exemptions", [])):
        yield from _exemption_problems(f"exemptions[{index}]", row, rules)


def _shape_problems(document: Any) -> Iterator[str]:
    for place, value, kind in _parts(document):
        if type(value) is not kind:
            yield f"{place}: {value!r:.60} is not {KINDS[kind]}"


def _parts(document: Any) -> Iterator[tuple[str, Any, type]]:
    """Yields each part of the file with its place and the type that it must have."""
    yield "the file", document, dict
    sections = document if isinstance(document, dict) else {}
    yield from ((key, sections[key], kind) for key, kind in SECTIONS.items() if key in sections)
    if isinstance(sections.get("rules"), dict):
        for name, row in sections["rules"].items():
            yield f"rules.{name}", row, dict
            if isinstance(row, dict):
                yield f"rules.{name}.parameters", row.get("parameters", {}), dict
    if isinstance(sections.get("exemptions"), list):
        for index, row in enumerate(sections["exemptions"]):
            yield f"exemptions[{index}]", row, dict


def _level_problems(place: str, level: object) -> Iterator[str]:
    if level not in tuple(Level):
        yield f"{place}: {level!r} is not a level; use {', '.join(Level)}"


def _rule_problems(name: str, row: Mapping[str, Any], rules: Mapping[str, Row]) -> Iterator[str]:
    if name not in rules:
        yield f"rules.{name}: there is no such rule; see byoc policy list"
        return
    for key in sorted(set(row) - {"level", "parameters"}):
        yield f"rules.{name}.{key}: unknown key; use level or parameters"
    if "level" in row:
        yield from _level_problems(f"rules.{name}.level", row["level"])
    defaults = rules[name].parameters
    for key, value in sorted(row.get("parameters", {}).items()):
        place = f"rules.{name}.parameters.{key}"
        if key not in defaults:
            yield f"{place}: unknown parameter; the rule has {', '.join(defaults) or 'none'}"
        elif isinstance(defaults[key], int) and not isinstance(value, int | float):
            yield f"{place}: {value!r:.60} is not a value such as {str(defaults[key]).lower()}"


def _exemption_problems(
    place: str, row: Mapping[str, Any], rules: Mapping[str, Row]
) -> Iterator[str]:
    for key in sorted(set(row) - EXEMPTION_FIELDS):
        yield f"{place}.{key}: unknown key"
    for key in sorted(EXEMPTION_FIELDS):
        if row.get(key) is None or not str(row[key]).strip():
            yield f"{place}.{key}: missing; required are {', '.join(sorted(EXEMPTION_FIELDS))}"
        elif key in ("stack", "resource") and not isinstance(row[key], str):
            yield f"{place}.{key}: {row[key]!r:.60} is not one name or pattern, such as prod-*"
    if row.get("rule") and str(row["rule"]) not in rules:
        yield f"{place}.rule: there is no rule {row['rule']}"
    try:
        _last_day(row.get("until") or NEVER)
    except TypeError, ValueError:
        yield f"{place}.until: {row['until']!r} is not a date such as 2027-03-31, or {NEVER}"
