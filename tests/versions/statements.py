"""Collects the SQL of the programs in the cluster from their source, so that none is forgotten."""

import ast
import importlib
import re
from collections.abc import Callable, Iterator, Mapping
from datetime import timedelta
from types import ModuleType
from uuid import UUID

from clickhouse_byoc.common.folders import PACKAGE
from tests.warehouses.samples import NOW

FOLDERS = ("collector", "controller", "log_store", "seeding", "telemetry", "warehouses")
STATEMENT = re.compile(
    r"\s*(SELECT|WITH|SYSTEM|CREATE|ALTER|DROP|INSERT|BACKUP|RESTORE|KILL|GRANT|REVOKE|ATTACH"
    r"|DETACH|RENAME|EXCHANGE|TRUNCATE|OPTIMIZE|SHOW|EXPLAIN|DESCRIBE|DELETE|CHECK)\s"
)
DATABASE, TABLE, PART = "shop", "orders", "all_1_1_0"
PLACEHOLDERS = {
    **dict.fromkeys(("among", "condition", "since", "until", "within", "chosen", "seconds"), "1"),
    **dict.fromkeys(("most", "hash", "local", "of_pipes", "helper"), "1"),
    **dict.fromkeys(("ours", "id", "database"), f"'{DATABASE}'"),
    "tables": "SELECT database, table FROM system.parts",
    "order": "duration_ms",
    "log": "system.query_log WHERE 1",
}
BY_NAME = {
    "database": DATABASE,
    "table": TABLE,
    "name": TABLE,
    "draft": TABLE,
    "part": PART,
    "column": "id",
    "columns": ["id"],
    "old_type": "UInt8",
    "disk": "default",
    **dict.fromkeys(("twin", "rows", "target", "function"), TABLE),
    **dict.fromkeys(("uuid", "identity"), str(UUID(int=1))),
    "kind": "1",
    "limit": "1",
    "partition": "all",
    "patch": PART,
    "password_sha256": "5a" * 32,
    "databases": [DATABASE],
    "names": [PART],
    "tables": "1",
    "version": "26.3",
}
BY_TYPE = {"str": "a", "int": 1, "float": 1.0, "bool": True, "timedelta": timedelta(minutes=1)}
BY_TYPE |= {"datetime": NOW, "Sequence[str]": ["a"], "Iterable[str]": ["a"]}
BY_TYPE |= {"Mapping[str, str]": {"id": "a"}}


def modules() -> Iterator[tuple[ModuleType, ast.Module]]:
    for folder in FOLDERS:
        for file in sorted((PACKAGE / folder).rglob("[a-z]*.py")):
            name = ".".join(file.relative_to(PACKAGE.parent).with_suffix("").parts)
            if not name.endswith("postgres.catalog"):  # its SQL is for PostgreSQL
                yield importlib.import_module(name), ast.parse(file.read_text())


def texts_in(node: ast.AST) -> Iterator[str]:
    """Leaves out docstrings."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.Constant) and isinstance(child.value, str):
            yield from [] if isinstance(node, ast.Expr) else [child.value]
        else:
            yield from texts_in(child)


def statements() -> dict[str, str]:
    """Returns the constants, and the results of the functions that take only plain values."""
    found = {}
    for module, tree in modules():
        for node in tree.body:
            if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name):
                name = node.targets[0].id
                text = getattr(module, name)
            elif isinstance(node, ast.FunctionDef) and any(map(STATEMENT.match, texts_in(node))):
                name, text = node.name, call_with_samples(getattr(module, node.name), node)
            else:
                continue
            if isinstance(text, str) and STATEMENT.match(text):
                found[f"{module.__name__}.{name}"] = fill_in(text, PLACEHOLDERS)
    return found


def call_with_samples(function: Callable, node: ast.FunctionDef) -> object:
    types = {
        each.arg: ast.unparse(each.annotation).removesuffix(" | None")
        for each in (*node.args.args, *node.args.kwonlyargs)
    }
    if node.name == "type_faults":
        return function("1")
    if not set(types.values()) <= set(BY_TYPE):
        return None
    samples = {name: BY_TYPE[kind] for name, kind in types.items()}
    named = {n: BY_NAME[n] for n in samples if type(BY_NAME.get(n)) is type(samples[n])}
    return function(**samples | named)


def fill_in(text: str, values: Mapping[str, str]) -> str:
    """The product writes a placeholder as {name}, {name:Type} or @name."""
    placeholder = r"\{(\w+)(?::\w+)?\}|@(\w+)"
    return re.sub(placeholder, lambda found: values.get(found[1] or found[2], found[0]), text)


def names_in_source() -> dict[str, str]:
    """Returns a file for each word like `a_name` or `aName` in the texts of the whole package."""
    return {
        word: file.name
        for folder in (*FOLDERS, "ingress", "operations", "panels", "server", "sql")
        for file in sorted((PACKAGE / folder).rglob("*.py"))
        for text in texts_in(ast.parse(file.read_text()))
        for word in re.findall(r"\w+?(?:_|[a-z][A-Z])\w+", text)
    }
