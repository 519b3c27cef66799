"""A handler that swallows the failure of a cluster, a server or a cloud says why that is right."""

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
FAILURES = {
    *("Exception", "BaseException", "OperationError", "CliError", "UnreachableError"),
    *("ClusterError", "KubeError", "KeeperError", "StoreError", "MetricsError", "ImageError"),
    *("SqlError", "RejectedError", "StatementError", "StepError", "ProbeRefusedError"),
    *("ForbiddenError", "HTTPError", "HTTPStatusError", "RpcError", "SubprocessError"),
    *("ClientError", "BotoCoreError", "GoogleError", "GoogleCallError"),
    *("ArmError", "AzureCallError", "CredentialError", "MissingPermissionError"),
}
"""After these, the answer is unknown. "Not found" and "already exists" are answers."""


def unexplained_handlers(source: str) -> Iterator[int]:
    """Yields the lines of those that neither raise, log nor use the error, and have no comment on
    their first two lines."""
    lines = source.splitlines()
    for node in ast.walk(ast.parse(source)):
        match node:
            case ast.Call(func=ast.Name(id="suppress") | ast.Attribute(attr="suppress")):
                caught = names_in(*node.args)
            case ast.ExceptHandler() if is_silent(node):
                caught = names_in(node.type) if node.type else FAILURES
            case _:
                continue
        if caught & FAILURES and "# " not in "".join(lines[node.lineno - 1 : node.lineno + 1]):
            yield node.lineno


def is_silent(handler: ast.ExceptHandler) -> bool:
    return not (
        isinstance(handler.body[-1], ast.Raise) or {handler.name, "log"} & names_in(*handler.body)
    )


def names_in(*roots: ast.AST) -> set[str]:
    nodes = [node for root in roots for node in ast.walk(root)]
    attributes = {node.attr for node in nodes if isinstance(node, ast.Attribute)}
    return attributes | {node.id for node in nodes if isinstance(node, ast.Name)}


def test_each_silent_handler_has_a_reason() -> None:
    found = [
        f"{file.relative_to(ROOT)}:{line}"
        for folder in ("clickhouse_byoc", "infra", "components")
        for file in sorted((ROOT / folder).rglob("*.py"))
        if "except" in (source := file.read_text()) or "suppress" in source
        for line in unexplained_handlers(source)
    ]
    assert not found, "See docs/development/testing.md#unknown-is-not-none:\n" + "\n".join(found)


HANDLERS = {
    "except SqlError:\n    rows = []": [2],
    "except (KeyError, httpx2.HTTPError) as error:\n    pass": [2],
    "finally:\n    with suppress(OperationError):\n        read()": [3],
    "except SqlError:  # the next pass asks again\n    rows = None": [],
    "except SqlError as error:\n    problem = str(error)": [],
    "except NotFoundError:\n    rows = []": [],
}


@pytest.mark.parametrize(("handler", "lines"), HANDLERS.items())
def test_only_silent_handlers_of_failures_are_found(handler: str, lines: list[int]) -> None:
    assert list(unexplained_handlers(f"try: read()\n{handler}")) == lines
