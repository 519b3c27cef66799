"""Runs commands in a process of its own that may take little memory and time.

The process has all modules loaded before the limit is set: what counts is what a file costs.
"""

from __future__ import annotations

import json
import resource
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import IO

MIB = 1024 * 1024
MEMORY_BYTES = 400 * MIB
CPU_S = 2.0


@dataclass(frozen=True, kw_only=True)
class Answer:
    code: int
    said: str
    crash: str = ""
    """An exception that the command did not answer for."""
    cpu_s: float


class Limited:
    def __init__(self, process: subprocess.Popen[str]) -> None:
        self.process = process

    def run(self, words: Sequence[str]) -> Answer:
        ask, answer = self.process.stdin, self.process.stdout
        assert ask is not None
        assert answer is not None
        print(json.dumps(words), file=ask, flush=True)
        line = answer.readline()
        assert line, f"the process died of {words}"
        return Answer(**json.loads(line))


@contextmanager
def limited(warm_up: Sequence[Sequence[str]]) -> Iterator[Limited]:
    """`warm_up` are commands that succeed, and load what the others need."""
    argv = [sys.executable, "-m", "tests.inputs.limited", json.dumps(warm_up)]
    with subprocess.Popen(
        argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, encoding="utf-8"
    ) as process:
        yield Limited(process)
        process.terminate()


def serve(warm_up: Sequence[Sequence[str]], asked: IO[str], told: IO[str]) -> None:
    for words in warm_up:
        answer = answered(words)
        assert answer.code == 0, answer
    taken = int(Path("/proc/self/statm").read_text().split()[0]) * resource.getpagesize()
    resource.setrlimit(resource.RLIMIT_AS, (taken + MEMORY_BYTES,) * 2)
    signal.signal(signal.SIGVTALRM, too_slow)
    for line in asked:
        print(json.dumps(asdict(answered(json.loads(line)))), file=told, flush=True)


def too_slow(*_: object) -> None:
    raise TimeoutError(f"more than {2 * CPU_S} s of CPU")


def answered(words: Sequence[str]) -> Answer:
    from typer.testing import CliRunner

    from clickhouse_byoc.cli.root import app

    begun_s = time.process_time()
    signal.setitimer(signal.ITIMER_VIRTUAL, 2 * CPU_S)
    done = CliRunner().invoke(app, list(words))
    signal.setitimer(signal.ITIMER_VIRTUAL, 0)
    crashed = done.exception is not None and not isinstance(done.exception, SystemExit)
    return Answer(
        code=done.exit_code,
        said=done.stderr,
        crash=repr(done.exception) if crashed else "",
        cpu_s=time.process_time() - begun_s,
    )


if __name__ == "__main__":
    serve(json.loads(sys.argv[1]), sys.stdin, sys.stdout)
