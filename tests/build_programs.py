"""Builds the Go programs that tests need and the cache lacks. `make test` does this first, so that
compilers do not slow down tests that depend on timing."""

from __future__ import annotations

import os
import sys
from concurrent.futures import ThreadPoolExecutor

from local import go_tools
from local.cache import cache_dir
from local.errors import LocalError
from local.genuine_node.requirements import missing_parts
from local.go_tools import GoTool, ensure_built

FOR_GENUINE_NODES = (go_tools.NODE, go_tools.COREDNS, go_tools.PAUSE)
MODULES_AT_ONCE = 2
"""One build alone leaves a core idle while it downloads, links or waits for one large package."""


def by_module(*, genuine_nodes: bool) -> list[list[GoTool]]:
    """Programs of one module share packages, so they are built one after another."""
    modules: dict[str, list[GoTool]] = {}
    for tool in vars(go_tools).values():
        if isinstance(tool, GoTool) and (genuine_nodes or tool not in FOR_GENUINE_NODES):
            modules.setdefault(tool.folder, []).append(tool)
    return sorted(modules.values(), key=lambda tools: -sum(tool.expected_s for tool in tools))


def build(tools: list[GoTool]) -> None:
    for tool in tools:
        ensure_built(tool, cache_dir(os.environ), os.environ, lambda line: print(line, flush=True))


def main() -> None:
    modules = by_module(genuine_nodes=not list(missing_parts(os.environ)))
    try:
        with ThreadPoolExecutor(MODULES_AT_ONCE) as threads:
            list(threads.map(build, modules))
    except LocalError as error:
        sys.exit(f"{error.problem} {error.remedy}")


if __name__ == "__main__":
    main()
