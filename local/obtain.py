"""The one way to get a program: from PATH, else from the cache, else from the first of its sources
that has it."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from clickhouse_byoc.local.cache import cache_dir
from clickhouse_byoc.local.debian import libraries_beside
from clickhouse_byoc.local.errors import LocalError

Say = Callable[[str], None]
VERSION_TIMEOUT_S = 60


class Source(Protocol):
    @property
    def origin(self) -> str: ...

    @property
    def version(self) -> str:
        """Returns an empty string if the source decides the version."""

    def program(self, cache: Path) -> Path:
        """Exists once it has been fetched."""

    def fetch(self, cache: Path, env: Mapping[str, str], say: Say) -> None:
        """Safe to interrupt and repeat. Raises LocalError."""


@dataclass(frozen=True, kw_only=True)
class Tool:
    """A program, with the companions that must be in the same folder."""

    name: str
    sources: tuple[Source, ...]
    on_path: tuple[str, ...] = ()
    """The program's names on PATH; empty if only this project builds it."""
    companions: tuple[str, ...] = ()
    oldest: str = "0"
    """An older version on PATH is not used."""
    series: str = ""
    """If set, only a version on PATH that begins with these numbers is used."""
    version_arguments: tuple[str, ...] = ("--version",)
    accepts_shim: bool = False
    """Whether a shim of asdf, mise or pyenv will do. A shim does not work in a pod, and chooses
    its version by the working folder."""

    @property
    def command(self) -> str:
        return self.on_path[0] if self.on_path else self.name


@dataclass(frozen=True, kw_only=True)
class FoundProgram:
    path: Path
    version: str
    origin: str


def obtain(tool: Tool, env: Mapping[str, str], say: Say) -> FoundProgram:
    """Raises LocalError with the reason of each source."""
    if found := find(tool, env, say):
        return found
    cache = cache_dir(env)
    problems: list[LocalError] = []
    for source in tool.sources:
        if problems:
            say(f"{tool.name}: using the next source ({source.origin}); {problems[-1].problem}")
        try:
            source.fetch(cache, env, say)
        except LocalError as problem:
            problems.append(problem)
        else:
            return in_cache(tool, source, cache)
    remedies = [*dict.fromkeys(each.remedy for each in problems)]
    if tool.on_path:
        remedies.append(f"Or put {', '.join((tool.command, *tool.companions))} on PATH.")
    reasons = "".join(f"\n  {each.problem}" for each in problems)
    raise LocalError(f"Cannot get {tool.name}:{reasons}", " ".join(remedies))


def find(tool: Tool, env: Mapping[str, str], say: Say) -> FoundProgram | None:
    """Downloads and builds nothing."""
    if found := find_on_path(tool, env, say):
        return found
    cache = cache_dir(env)
    fetched = (source for source in tool.sources if source.program(cache).exists())
    return next((in_cache(tool, source, cache) for source in fetched), None)


def find_on_path(tool: Tool, env: Mapping[str, str], say: Say) -> FoundProgram | None:
    path = f"{env.get('PATH', '')}:/usr/sbin"
    for name in filter(None, (shutil.which(name, path=path) for name in tool.on_path)):
        program = Path(name).absolute()
        if program.parent.name == "shims" and not tool.accepts_shim:
            say(f"{program} is not used: it is a shim of a version manager")
            continue
        version = printed_version(tool, program)
        if missing := [each for each in tool.companions if not program.with_name(each).exists()]:
            say(f"{program} is not used: its folder has no {', '.join(missing)}")
        elif not version or as_numbers(version) < as_numbers(tool.oldest):
            say(f"{program} is not used: its version is {version or 'unknown'}, not {tool.oldest}+")
        elif tool.series and not version.startswith(f"{tool.series}."):
            say(f"{program} is not used: its version is {version}, not {tool.series}")
        else:
            return FoundProgram(path=program, version=version, origin="on PATH")
    return None


def in_cache(tool: Tool, source: Source, cache: Path) -> FoundProgram:
    program = source.program(cache)
    version = source.version or printed_version(tool, program)
    return FoundProgram(path=program, version=version, origin=source.origin)


def printed_version(tool: Tool, program: Path) -> str:
    try:
        answer = subprocess.run(
            [program, *tool.version_arguments],
            capture_output=True,
            text=True,
            timeout=VERSION_TIMEOUT_S,
            check=False,
            env={**os.environ, **libraries_beside(str(program))},
        )
    except OSError, subprocess.TimeoutExpired:
        return ""
    found = re.search(r"\d+(?:\.\d+)+", answer.stdout + answer.stderr)
    return found.group() if found and answer.returncode == 0 else ""


def as_numbers(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.split("."))


def link(tool: Tool, found: FoundProgram, folder: Path) -> None:
    """Gives the program a path that does not depend on its source: `folder/COMMAND`. That link is
    made last."""
    folder.mkdir(parents=True, exist_ok=True)
    targets = {name: found.path.with_name(name) for name in tool.companions}
    for name, target in (targets | {tool.command: found.path}).items():
        draft = folder / f".{name}.{os.getpid()}"
        draft.unlink(missing_ok=True)
        draft.symlink_to(target.resolve())
        draft.replace(folder / name)
