"""docs/data-safety.md lists all code with which the controller destroys something."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "docs" / "data-safety.md"
FOLDERS = ("access", "clouds", "collector", "controller", "scaling", "seeding", "warehouses")
SQL = re.compile(
    r"^\s*(SYSTEM |ALTER [^;]*?)?(DROP|TRUNCATE|DETACH|DELETE|KILL|UNFREEZE|EXCHANGE|CLEAR) "
    r"|\b(OR REPLACE|(REPLACE|MOVE) PARTITION|DAY DELETE)\b"
)
CALL = re.compile(r"delete|delete_(objects?|blobs?|children|tree)|erase|rmtree|unlink")
ADVICE = "way_out"
"""The argument for statements that are only shown to users."""


def nodes(node: ast.AST) -> Iterator[ast.AST]:
    """Without docstrings and advice. A formatted string comes as one text."""
    if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
        return
    if isinstance(node, ast.keyword) and node.arg == ADVICE:
        return
    if isinstance(node, ast.JoinedStr):
        parts = (part.value if isinstance(part, ast.Constant) else "x" for part in node.values)
        yield ast.Constant("".join(parts))
    yield node
    for child in ast.iter_child_nodes(node):
        yield from nodes(child)


def definitions(body: list[ast.stmt]) -> Iterator[tuple[str, list[ast.AST]]]:
    for node in body:
        if isinstance(node, ast.ClassDef):
            yield from definitions(node.body)
        elif isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            yield node.name, list(nodes(node))
        elif isinstance(node, ast.Assign | ast.AnnAssign):
            target = node.targets[0] if isinstance(node, ast.Assign) else node.target
            yield ast.unparse(target), list(nodes(node))


def destructive(sources: dict[str, str]) -> set[str]:
    """Definitions with such a statement, those that use them, and those with a deleting call."""
    found = [
        (module, name, inner)
        for module, text in sources.items()
        for name, inner in definitions(ast.parse(text).body)
    ]
    statements = {
        (module, name)
        for module, name, inner in found
        if any(isinstance(n, ast.Constant) and SQL.search(str(n.value)) for n in inner)
    }

    homes = {(module.rpartition("/")[2], name) for module, name in statements}

    def destroys(module: str, node: ast.AST) -> bool:
        match node:
            case ast.Call(func=ast.Attribute(attr=method) | ast.Name(id=method)):
                return bool(CALL.fullmatch(method))
            case ast.Attribute(value=ast.Name(id=owner), attr=used):
                stems = [stem for stem, name in homes if name == used]
                return any(
                    owner == stem or f"{stem} as {owner}" in sources[module] for stem in stems
                )
            case ast.Name(id=used):
                imports = [stem for stem, name in homes if name == used]
                own = (module, used) in statements
                return own or any(f".{stem} import" in sources[module] for stem in imports)
        return False

    users = {
        (module, name) for module, name, inner in found if any(destroys(module, n) for n in inner)
    }
    return {f"{module}:{name}" for module, name in statements | users}


def test_the_page_lists_all_that_destroys_and_nothing_else() -> None:
    files = [
        file for folder in FOLDERS for file in (ROOT / "clickhouse_byoc" / folder).rglob("*.py")
    ]
    sources = {f"{file.parent.name}/{file.stem}": file.read_text() for file in files}
    listed = set(re.findall(r"`(\w+/\w+:\w+)`", PAGE.read_text()))
    assert destructive(sources) == listed, f"say in {PAGE.name} what each verifies"


@pytest.mark.parametrize(
    "body",
    [
        "return f'DROP TABLE {name}'",
        "return f'ALTER TABLE {name} DETACH PARTITION 1'",
        "return 'SYSTEM DROP REPLICA ' + name",
        "kube.delete('Secret', name)",
        "sql.run(statements.emptied(name))",
    ],
)
def test_a_new_one_is_found(body: str) -> None:
    sources = {
        "a/statements": "def emptied(): return 'TRUNCATE t'",
        "a/new": f"def f(name): {body}",
    }
    assert "a/new:f" in destructive(sources)
