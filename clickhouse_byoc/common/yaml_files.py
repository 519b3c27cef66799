"""Read YAML the way Pulumi's engine and Kubernetes do, and keep the original text.

PyYAML follows YAML 1.1 literally: 18:30 is 1110 and `no` is false. The engine uses
gopkg.in/yaml.v3, whose rules (resolve.go) are implemented here.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.file_limits import MAX_YAML_BYTES, MAX_YAML_DEPTH, MAX_YAML_ENTRIES
from clickhouse_byoc.common.text_files import FileError, read_text
from clickhouse_byoc.common.yaml_mistakes import control_character, describe_yaml_error

Value = None | bool | int | float | str

CONSTANTS: dict[str, Value] = {
    "": None, "~": None, "null": None, "Null": None, "NULL": None,
    "true": True, "True": True, "TRUE": True, "false": False, "False": False, "FALSE": False,
    ".nan": float("nan"), ".NaN": float("nan"), ".NAN": float("nan"),
    **{f"{sign}{name}": float(f"{sign}inf")
       for sign in ("", "+", "-") for name in (".inf", ".Inf", ".INF")},
}  # fmt: skip
INTEGER = re.compile(r"([-+]?)(?:0[xX]([0-9a-fA-F]+)|0[bB]([01]+)|0[oO]?([0-7]+)|(0|[1-9]\d*))")
BASES = (16, 2, 8, 10)
FLOAT = re.compile(r"[-+]?(\.\d+|\d+(\.\d*)?)([eE][-+]?\d+)?")
MOMENT = re.compile(
    r"(\d{4})-(\d\d?)-(\d\d?)"
    r"(?:(?:[Tt](?=.*(?:Z|[-+]\d\d:\d\d)$)| (?!.*(?:Z|[-+]\d\d:\d\d)$))"
    r"(\d\d?):(\d\d?):(\d\d?)(?:\.(\d{1,9}))?(Z|[-+]\d\d:\d\d)?)?"
)
MAX_NUMBER_CHARS = 400


@dataclass(frozen=True, kw_only=True)
class Scalar:
    value: Value
    typed: str
    """Text in the file; the same as `value` for strings."""
    line: int
    size = 1


@dataclass(kw_only=True)
class Branch:
    """A list, or a mapping stored as alternating keys and values."""

    is_mapping: bool
    line: int
    children: list[Node] = field(default_factory=list)
    size: int = 1
    closed: bool = False

    def pairs(self) -> Iterator[tuple[Node, Node]]:
        return zip(self.children[::2], self.children[1::2], strict=True)


Node = Scalar | Branch


def read_nodes(path: Path) -> Node:
    return parse_nodes(read_yaml_text(path))


def read_yaml_text(path: Path) -> str:
    return read_text(path, most_bytes=MAX_YAML_BYTES)


def parse_nodes(text: str) -> Node:
    """The only document of a file; aliases refer to the node that they repeat."""
    import yaml

    if found := control_character(text):
        raise FileError(found)
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    try:
        return compose(yaml.parse(text, Loader=loader))
    except yaml.MarkedYAMLError as error:
        raise FileError(describe_yaml_error(text, error)) from error
    except yaml.YAMLError as error:
        raise FileError(f"the file is not valid YAML: {' '.join(str(error).split())}") from error


def compose(events: Any) -> Node:
    import yaml

    root = Branch(is_mapping=False, line=1)
    open_branches, anchors = [root], dict[str, Node]()
    for event in events:
        line = event.start_mark.line + 1
        match event:
            case yaml.ScalarEvent():
                node: Node = scalar(event, line)
            case yaml.AliasEvent():
                node = (
                    anchors[event.anchor]
                    if event.anchor in anchors
                    else fail_on_unknown_alias(event, line)
                )
                if isinstance(node, Branch) and not node.closed:
                    raise FileError(f"line {line}: *{event.anchor} refers to itself")
            case yaml.MappingStartEvent() | yaml.SequenceStartEvent():
                node = Branch(is_mapping=isinstance(event, yaml.MappingStartEvent), line=line)
                open_branches.append(node)
                if len(open_branches) > MAX_YAML_DEPTH:
                    raise FileError(f"line {line} is nested more than {MAX_YAML_DEPTH} levels deep")
            case yaml.MappingEndEvent() | yaml.SequenceEndEvent():
                node = open_branches.pop()
                node.closed = True
            case yaml.DocumentStartEvent() if root.children:
                raise FileError(
                    f"line {line} starts a second document; Pulumi reads only the first"
                )
            case _:
                continue
        if getattr(event, "anchor", None) and not isinstance(event, yaml.AliasEvent):
            anchors[event.anchor] = node
        if isinstance(node, Scalar) or node.closed:
            add(node, open_branches[-1], line)
    return root.children[0] if root.children else Scalar(value=None, typed="", line=1)


def fail_on_unknown_alias(event: Any, line: int) -> Node:
    raise FileError(f"line {line}: *{event.anchor} has no matching &{event.anchor} before it")


def add(node: Node, parent: Branch, line: int) -> None:
    parent.children.append(node)
    parent.size += node.size
    if parent.size > MAX_YAML_ENTRIES:
        raise FileError(
            f"line {line}: the file has more than {MAX_YAML_ENTRIES:,} entries once its aliases"
            " (such as *name) are written out"
        )


def scalar(event: Any, line: int) -> Scalar:
    plain = event.style is None or event.style == ""
    value = resolve_scalar(event.value) if plain and event.implicit[0] else event.value
    return Scalar(value=value, typed=event.value, line=line)


def resolve_scalar(typed: str) -> Value:
    """Value of an unquoted scalar."""
    if typed in CONSTANTS:
        return CONSTANTS[typed]
    if typed[0] not in "+-.0123456789" or len(typed) > MAX_NUMBER_CHARS:
        return typed
    if moment := MOMENT.fullmatch(typed):
        return go_time(moment) or typed
    digits = typed.replace("_", "")
    if whole := INTEGER.fullmatch(digits):
        sign, *bases = whole.groups()
        found = next((int(text, base) for text, base in zip(bases, BASES, strict=True) if text), 0)
        if found < 2**63:
            return -found if sign == "-" else found
    return as_json(float(digits)) if FLOAT.fullmatch(digits) else typed


def as_json(number: float) -> int | float:
    """The engine writes 1.0 as 1."""
    return int(number) if number.is_integer() and abs(number) < 1e21 else number


def go_time(found: re.Match[str]) -> str | None:
    """The engine passes a date to the program in Go's format."""
    year, month, day, hour, minute, second, fraction, zone = found.groups()
    try:
        moment = datetime(
            int(year), int(month), int(day), int(hour or 0), int(minute or 0), int(second or 0),
            tzinfo=UTC,
        )  # fmt: skip
    except ValueError:
        return None
    parts = f".{fraction}".rstrip("0").rstrip(".") if fraction else ""
    offset = "+0000 UTC" if zone in (None, "Z") else " ".join([zone.replace(":", "")] * 2)
    return f"{moment:%Y-%m-%d %H:%M:%S}{parts} {offset}"


def go_text(value: Value) -> str:
    """A key of a mapping, or a top-level value, as the engine writes it."""
    if value is None:
        return "<nil>"
    return str(value).lower() if isinstance(value, bool) else str(value)


def merged_pairs(branch: Branch) -> Iterator[tuple[Scalar, Node]]:
    """Keys and values, including those merged with `<<`; each key occurs once."""
    seen: dict[str, int] = {}
    inherited: list[tuple[Scalar, Node]] = []
    for key, value in branch.pairs():
        if not isinstance(key, Scalar):
            raise FileError(f"line {key.line}: a list or a mapping cannot be a key")
        if key.typed == "<<":
            inherited += [pair for parent in parents(value) for pair in merged_pairs(parent)]
            continue
        if key.typed.strip(" ") != key.typed.strip():
            raise FileError(
                f"line {key.line}: there is a non-standard space next to the key; delete it"
            )
        name = go_text(key.value)
        if name in seen:
            raise FileError(
                f"line {key.line}: duplicate key {key.typed}, already used in line {seen[name]}"
            )
        seen[name] = key.line
        yield key, value
    for key, value in inherited:
        if (name := go_text(key.value)) not in seen:
            seen[name] = key.line
            yield key, value


def parents(value: Node) -> list[Branch]:
    if isinstance(value, Branch):
        found = [value] if value.is_mapping else value.children
        if all(isinstance(each, Branch) and each.is_mapping for each in found):
            return [each for each in found if isinstance(each, Branch)]
    raise FileError(f"line {value.line}: << can only merge mappings")


def plain_value(node: Node) -> Any:
    """Lists, dicts and values; a date keeps its original text."""
    if isinstance(node, Scalar):
        return node.typed if isinstance(node.value, str) else node.value
    if node.is_mapping:
        return {go_text(key.value): plain_value(value) for key, value in merged_pairs(node)}
    return [plain_value(child) for child in node.children]
