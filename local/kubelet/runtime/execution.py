"""Commands run inside a running container, for probes, hooks and `kubectl exec`."""

from __future__ import annotations

import asyncio
import contextlib
import os
import signal
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from clickhouse_byoc.local.kubelet.runtime.jail import Isolation
from clickhouse_byoc.local.kubelet.runtime.process import POLL_S, ContainerProcess

MAX_OUTPUT_BYTES = 10 * 1024
GRACE_S = 2.0


@dataclass(frozen=True, kw_only=True)
class ExecTarget:
    """The target of an exec: the container's first process, its folder and its environment."""

    process: ContainerProcess
    isolation: Isolation
    working_dir: str
    env: Mapping[str, str] = field(repr=False)

    def argv(self, command: tuple[str, ...]) -> tuple[str, ...]:
        return self.isolation.exec_command(self.process.inner.pid, self.working_dir, command)


@dataclass(frozen=True, kw_only=True)
class ExecResult:
    exit_code: int
    output: str


class CommandTimeoutError(Exception):
    """The command was still running when its time was up."""


async def run(inside: ExecTarget, command: tuple[str, ...], timeout_s: float) -> ExecResult:
    """Output is stdout and stderr together, cut at 10 KiB as a kubelet does."""
    try:
        process = await asyncio.create_subprocess_exec(
            *inside.argv(command),
            env=dict(inside.env),
            stdin=asyncio.subprocess.DEVNULL,
            stdout=asyncio.subprocess.PIPE,
            stderr=asyncio.subprocess.STDOUT,
            start_new_session=True,
        )
    except OSError as error:
        return ExecResult(exit_code=126, output=f"{command[0]}: {error.strerror}")
    assert process.stdout is not None
    try:
        async with asyncio.timeout(timeout_s):
            output = await read_some(process.stdout)
            code = await process.wait()
    except TimeoutError as error:
        raise CommandTimeoutError(f"command timed out: {' '.join(command)}") from error
    finally:
        if process.returncode is None:
            await end_group(process)
    return ExecResult(
        exit_code=code if code >= 0 else 128 - code, output=output.decode(errors="replace")
    )


async def read_some(stream: asyncio.StreamReader) -> bytes:
    kept = b""
    while chunk := await stream.read(4096):
        kept = (kept + chunk)[:MAX_OUTPUT_BYTES]
    return kept


async def end_group(process: asyncio.subprocess.Process) -> None:
    """End the command and what it started: the group is its own."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(GRACE_S):
            await process.wait()


def environment_of(pid: int) -> dict[str, str]:
    """Returns what a process was started with, for a container of an earlier kubelet. Linux shows
    an empty environment while a process executes another program, so that is read again."""
    file, deadline_s = Path(f"/proc/{pid}/environ"), time.monotonic() + GRACE_S
    try:
        while not (block := file.read_bytes()) and time.monotonic() < deadline_s:
            time.sleep(POLL_S)
    except FileNotFoundError, ProcessLookupError, PermissionError:
        return {}
    pairs = (entry.partition(b"=") for entry in block.split(b"\0") if b"=" in entry)
    return {os.fsdecode(name): os.fsdecode(value) for name, _, value in pairs}
