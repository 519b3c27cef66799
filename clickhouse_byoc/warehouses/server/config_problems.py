"""Checks of users' own server configuration, for the controller, the CLI and the stack file."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from clickhouse_byoc.contract.server_config import (
    MAX_ENTRIES,
    MAX_VALUE_LENGTH,
    Entry,
    Group,
    ServerConfig,
)
from clickhouse_byoc.warehouses.server.reserved_settings import (
    SAME_IN_WAREHOUSE,
    TABLE_SETTINGS_OF_REPLICA,
    matches,
    why_macro_is_reserved,
    why_setting_is_reserved,
    why_table_setting_is_reserved,
)

NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_-]{0,127}")
INDEX = re.compile(r"\[[1-9][0-9]?\]")
PATH = re.compile(rf"{NAME.pattern}({INDEX.pattern})?(\.{NAME.pattern}({INDEX.pattern})?){{0,9}}")
"""The server's own notation. It cannot express attributes, such as replace or from_env."""
SECRET_KEY = re.compile(r"(?!\.\.|\.$)[-._a-zA-Z0-9]{1,253}")
NOT_IN_XML = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
SECRET_NAME = re.compile(
    r"(?i)(?!allow_)(.*_)?(password|passphrase|secret|secret_access_key|token|key_hex|key_pem)"
)
SECRET_VALUE = re.compile(r"PRIVATE KEY-----|://[^/\s:]+:[^/\s]+@")
OWN_FIELDS = {"merge_tree": Group.MERGE_TREE, "macros": Group.MACROS}
SERVER_GROUPS = (Group.SETTINGS, Group.SECRET_SETTINGS)

Objection = tuple[str, str]
"""What is wrong, phrased to follow the name, and how to fix it. It never contains the value."""
REMOVE, ON_WAREHOUSE = "Remove it", "Set it on the warehouse"


@dataclass(frozen=True, kw_only=True)
class ConfigProblem:
    group: Group
    name: str
    wrong: str
    right: str

    def __str__(self) -> str:
        return f"{self.group}: {self.name} {self.wrong}. {self.right}."


def config_problems(
    config: ServerConfig, warehouse: ServerConfig | None = None
) -> Iterator[ConfigProblem]:
    """When checking a service's configuration, `warehouse` is the configuration of its
    warehouse."""
    for entry in config.entries:
        found = (
            check_name(entry)
            or check_reserved(entry)
            or check_value(entry, config)
            or check_overlap(entry, config, warehouse or ServerConfig())
            or (None if warehouse is None else check_for_service(entry, warehouse))
        )
        if found:
            yield ConfigProblem(group=entry.group, name=entry.name, wrong=found[0], right=found[1])
    for group in Group:
        if extra := list(config.values(group))[MAX_ENTRIES:]:
            right = f"Use {MAX_ENTRIES} or fewer"
            yield ConfigProblem(group=group, name=extra[0], wrong="is one too many", right=right)


def check_name(entry: Entry) -> Objection | None:
    if entry.group not in SERVER_GROUPS:
        right = "Use letters, digits and underscores"
        return None if NAME.fullmatch(entry.name) else ("is not a valid name", right)
    if not PATH.fullmatch(entry.name):
        right = "Join the names of XML elements with dots, as in kafka.debug, without attributes"
        return "is not a valid path", right
    section = INDEX.sub("", entry.name).partition(".")[0]
    if section in OWN_FIELDS:
        return "is in the wrong place", f"Set it in {OWN_FIELDS[section]}, without the prefix"
    return None


def check_reserved(entry: Entry) -> Objection | None:
    reasons = {Group.MERGE_TREE: why_table_setting_is_reserved, Group.MACROS: why_macro_is_reserved}
    why = reasons.get(entry.group, why_setting_is_reserved)(INDEX.sub("", entry.name))
    return (f"cannot be set, because {why}", REMOVE) if why else None


def check_value(entry: Entry, config: ServerConfig) -> Objection | None:
    if entry.group is Group.SECRET_SETTINGS:
        if not config.files_secret:
            return "has no Secret to be read from", "Set filesSecret"
        valid = SECRET_KEY.fullmatch(entry.value)
        return None if valid else ("does not name a key", "Use a key of the Secret, not the value")
    last = INDEX.sub("", entry.name).rpartition(".")[2]
    if entry.value and (SECRET_NAME.fullmatch(last) or SECRET_VALUE.search(entry.value)):
        return "is a secret in plain text", f"Put it into the Secret, and use {SERVER_GROUPS[1]}"
    if len(entry.value) > MAX_VALUE_LENGTH:
        return f"has more than {MAX_VALUE_LENGTH} characters", "Put the content into a file"
    return ("has a control character", REMOVE) if NOT_IN_XML.search(entry.value) else None


def check_overlap(entry: Entry, config: ServerConfig, warehouse: ServerConfig) -> Objection | None:
    """An element has a value or other elements, never both."""
    if entry.group not in SERVER_GROUPS:
        return None
    if entry.group is Group.SETTINGS and entry.name in config.values(Group.SECRET_SETTINGS):
        return f"is also in {Group.SECRET_SETTINGS}", "Remove one of them"
    for other in (*config.entries, *warehouse.entries):
        shorter, longer = sorted((entry.name, other.name), key=len)
        if other.group in SERVER_GROUPS and longer.startswith(f"{shorter}."):
            return f"conflicts with {other.name}", f"Remove {shorter}, which is a section"
    return None


def check_for_service(entry: Entry, warehouse: ServerConfig) -> Objection | None:
    """Refuses values that must not differ, because all services have the same tables."""
    if entry.group is Group.MACROS:
        known = entry.name in warehouse.values(Group.MACROS)
        wrong = "would be missing on other services, which have the same tables"
        return None if known else (wrong, "Give it a value on the warehouse too")
    if entry.group is Group.MERGE_TREE:
        shared = not matches(entry.name, TABLE_SETTINGS_OF_REPLICA)
    else:
        shared = matches(INDEX.sub("", entry.name).partition(".")[0], SAME_IN_WAREHOUSE)
    return ("must be the same on all services", ON_WAREHOUSE) if shared else None
