"""Times commands alternately and formats the results."""

from __future__ import annotations

import resource
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

Run = Callable[[], None]


@dataclass(frozen=True, kw_only=True)
class Timing:
    """Wall-clock seconds of each run."""

    name: str
    runs_s: tuple[float, ...]
    cpu_s: tuple[float, ...] = ()
    """Of the child processes of each run. It depends less on the machine's other work."""

    @property
    def median_s(self) -> float:
        return statistics.median(self.runs_s)

    def __str__(self) -> str:
        low, high = min(self.runs_s), max(self.runs_s)
        return f"{self.name:<34} min {low:6.2f}  median {self.median_s:6.2f}  max {high:6.2f} s"


def in_turn(subjects: Mapping[str, Run], *, runs: int, warm_ups: int = 1) -> list[Timing]:
    """Times the subjects A B A B ..., so that changing load on the machine affects them equally."""
    times: dict[str, list[float]] = {name: [] for name in subjects}
    cpu: dict[str, list[float]] = {name: [] for name in subjects}
    for round_number in range(warm_ups + runs):
        for name, run in subjects.items():
            started_s, used_s = time.perf_counter(), cpu_of_children_s()
            run()
            if round_number >= warm_ups:
                times[name].append(time.perf_counter() - started_s)
                cpu[name].append(cpu_of_children_s() - used_s)
    return [Timing(name=name, runs_s=tuple(times[name]), cpu_s=tuple(cpu[name])) for name in times]


def cpu_of_children_s() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def command(argv: Sequence[str], *, folder: Path, env: Mapping[str, str]) -> Run:
    """Returns a run of `argv`. If it fails, the benchmark exits with its output."""

    def run() -> None:
        done = subprocess.run(
            argv, cwd=folder, env=dict(env), capture_output=True, text=True, check=False
        )
        if done.returncode:
            sys.exit(f"{' '.join(argv)} failed:\n{done.stdout}\n{done.stderr}")

    return run


def report_cpu_ratio(subject: Timing, baseline: Timing) -> None:
    on, off = statistics.median(subject.cpu_s), statistics.median(baseline.cpu_s)
    print(f"CPU of all processes {on:.2f} and {off:.2f} s, ratio {on / off:.2f}")


def report_ratio(subject: Timing, baseline: Timing, *, goal: float) -> None:
    ratio = subject.median_s / baseline.median_s
    print(subject)
    print(baseline)
    print(f"ratio {ratio:.2f} (goal: at most {goal})")
