"""The state of a stack as people save it.

Its shape is checked before the rules and the policy SDK are loaded, which takes a second.
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.text_files import FileError, parse_json, read_text
from clickhouse_byoc.policies.errors import PolicyError

Row = Mapping[str, Any]

EXPORT = "save the state with `pulumi stack export --file state.json` and check that file"
FORMS = (("deployment",), ("checkpoint", "latest"), ())
"""The paths to the resources: in an export, in a file of a state backend, or at the top."""

KEYS = ("deployment", "checkpoint", "resources", "manifest", "steps")
"""Every state has one of these keys, as does every similar file listed below."""

NO_DEPLOYMENT = "the file has no `deployment`, so it is not the state of a stack"
OTHER_FILES = {
    "changeSummary": "this is a plan from `pulumi preview --json`",
    "steps": "this is a plan from `pulumi preview --json`",
    "terraform_version": "this is a Terraform state",
}
"""Files that are easily confused with a state, by a key that only they have."""

FIELDS: tuple[tuple[str, type, str, bool], ...] = (
    ("urn", str, "a string", True),
    ("type", str, "a string", True),
    ("custom", bool, "true or false", False),
    ("delete", bool, "true or false", False),
    ("protect", bool, "true or false", False),
    ("id", str, "a string", False),
    ("inputs", Mapping, "an object", False),
    ("propertyDependencies", Mapping, "an object", False),
)
"""What the engine writes for each resource (apitype.ResourceV3), and whether it is always there."""


def read_rows(file: Path) -> list[Row]:
    """The resources of a saved state; whatever is wrong with the file is a PolicyError."""
    try:
        text = read_text(file)
        refuse_other_text(text)
        return rows_of(parse_json(text))
    except FileError as error:
        raise PolicyError(f"{error}; {EXPORT}") from error


def refuse_other_text(text: str) -> None:
    """Rejects other files before parsing, which takes several times their size in memory."""
    start, end = text[:1000].lstrip(), text[-1000:].rstrip()
    if start.startswith("["):
        raise FileError("the file contains a list, not the state of a stack")
    if start.startswith("{") and not end.endswith("}"):
        raise FileError("the file is incomplete: its end is missing")
    if start.startswith("{") and not any(f'"{key}"' in text for key in KEYS):
        raise FileError(NO_DEPLOYMENT)


def rows_of(export: Any) -> list[Row]:
    """The resources of a state in any of its forms."""
    rows = deployment_of(export).get("resources") or []
    if not isinstance(rows, list):
        raise PolicyError(f"`resources` is not a list; {EXPORT}")
    for index, row in enumerate(rows):
        if wrong := wrong_field(row):
            raise PolicyError(f"resources[{index}] {wrong}; {EXPORT}")
    return rows


def deployment_of(export: Any) -> Row:
    if not isinstance(export, Mapping):
        raise PolicyError(f"the file does not contain the state of a stack; {EXPORT}")
    for key, what in OTHER_FILES.items():
        if key in export:
            raise PolicyError(f"{what}, not the state of a stack; {EXPORT}")
    for path in FORMS:
        found: Any = export
        for key in path:
            found = found.get(key) if isinstance(found, Mapping) else None
        if isinstance(found, Mapping) and (path or "resources" in found or "manifest" in found):
            return found
    raise PolicyError(f"{NO_DEPLOYMENT}; {EXPORT}")


def wrong_field(row: object) -> str | None:
    if not isinstance(row, Mapping):
        return "is not an object"
    for name, kind, words, is_needed in FIELDS:
        value = row.get(name)
        if value is None and is_needed:
            return f"has no `{name}`"
        if value is not None and not isinstance(value, kind):
            return f"has a `{name}` that is not {words}"
    if not all(is_urns(urns) for urns in (row.get("propertyDependencies") or {}).values()):
        return "has `propertyDependencies` that are not lists of URNs"
    return None


def is_urns(value: object) -> bool:
    return value is None or (isinstance(value, list) and all(isinstance(urn, str) for urn in value))
