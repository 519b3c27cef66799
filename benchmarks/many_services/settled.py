"""The controller among settled services: its restart, its use while idle, and its reaction.

Only the API server and etcd run beside it, so a new replica gets no pod.
"""

import itertools
import math
import statistics
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from lightkube import Client

from benchmarks.many_services.controller import (
    ControllerProcess,
    Usage,
    are_all_running,
    run_controller,
)
from benchmarks.many_services.preloading import Preloader
from benchmarks.simulated_cluster import control_plane, edit
from benchmarks.watched import WatchCache
from clickhouse_byoc.controller.kubernetes.client import SERVICE, KubeClient
from tests.kube_api import KubeApi
from tests.waiting import wait_for

GOAL_REACTION_S, GOAL_WRITES, GOAL_MIB = 1, 0, 300
BASELINE_SERVICES, BASELINE_PAUSE_S = 10, 0.2
SAMPLING_S = 30.0
"""Changes are spread over one round of periodic passes."""
FEW_SAMPLES = 5
SILENCE_S = 3.0
REACTION_TIMEOUT_S = 120.0


@dataclass(frozen=True, kw_only=True)
class Figures:
    restart_s: float
    """Time from the start of the process until it reports a change made before the start."""
    after_restart_s: Sequence[float]
    growth_s: Sequence[float]
    shrinking_s: Sequence[float]
    before_idling: Usage
    after_idling: Usage


class Editor:
    """Changes services in turn, and waits until the controller reports that it works on them."""

    def __init__(self, client: Client, count: int) -> None:
        self.client, self.seen = client, WatchCache(client, SERVICE)
        half = count // 2
        self.growing = itertools.cycle(spread(range(half)))
        self.shrinking = spread(range(half, count))

    def resize(self, name: str, by: int) -> int:
        replicas = self.seen.get(name)["spec"]["replicas"] + by
        return edit(self.client, name, {"replicas": replicas})

    def has_reacted(self, name: str, generation: int) -> bool:
        """Surplus replicas must also have stopped serving, which is decided on fresh reads."""
        status = self.seen.get(name)["status"]
        serving = sum(replica["serving"] for replica in status["replicas"])
        return bool(
            status["observedGeneration"] >= generation and serving <= status["wantedReplicas"]
        )

    def time_reaction(self, name: str, generation: int) -> float:
        begun_s = time.monotonic()
        while not self.has_reacted(name, generation):
            if time.monotonic() - begun_s > REACTION_TIMEOUT_S:
                return math.inf
            time.sleep(0.005)
        return time.monotonic() - begun_s

    def sample(self, by: int, samples: int, pause_s: float) -> list[float]:
        times_s = []
        for name in itertools.islice(self.growing if by > 0 else self.shrinking, samples):
            times_s.append(self.time_reaction(name, self.resize(name, by)))
            if times_s[-1] == math.inf:
                break
            time.sleep(max(pause_s - times_s[-1], 0))
        return times_s


def spread(numbers: range) -> Iterator[str]:
    """Yields each service once, in an order unrelated to the controller's."""
    return (f"s{number}" for number in sorted(numbers, key=lambda number: number * 0.618 % 1))


def measure_settled(services: int, replicas: int, *, samples: int, idle_s: float) -> None:
    few = measure(BASELINE_SERVICES, replicas, samples=samples, pause_s=BASELINE_PAUSE_S, idle_s=0)
    many = measure(services, replicas, samples=samples, pause_s=SAMPLING_S / samples, idle_s=idle_s)
    report(many, few, services, idle_s)


def measure(count: int, replicas: int, *, samples: int, pause_s: float, idle_s: float) -> Figures:
    with control_plane("--api-only") as (client, api):
        begun_s = time.monotonic()
        Preloader(KubeClient(client), replicas, api.block).load(count)
        editor = Editor(client, count)
        with run_controller(api) as controller:
            wait_for(lambda: are_all_running(editor.seen, count), within_s=600, what="all run")
            wait_until_silent(controller)
        print(f"{count} services have settled after {time.monotonic() - begun_s:.0f} s", flush=True)
        return restart_and_measure(api, editor, samples=samples, pause_s=pause_s, idle_s=idle_s)


def restart_and_measure(
    api: KubeApi, editor: Editor, *, samples: int, pause_s: float, idle_s: float
) -> Figures:
    name = next(editor.growing)
    generation = editor.resize(name, 1)
    with run_controller(api) as controller:
        restart_s = editor.time_reaction(name, generation)
        after_restart_s = editor.sample(1, FEW_SAMPLES, pause_s)
        wait_until_silent(controller)
        before = controller.usage()
        time.sleep(idle_s)
        after = controller.usage()
        return Figures(
            restart_s=restart_s,
            after_restart_s=after_restart_s,
            growth_s=editor.sample(1, samples, pause_s),
            shrinking_s=editor.sample(-1, FEW_SAMPLES, pause_s),
            before_idling=before,
            after_idling=after,
        )


def wait_until_silent(controller: ControllerProcess) -> None:
    """Gives up if the controller never stops writing, which the figures then show."""
    last = -1
    for _ in range(20):
        writes = controller.usage().writes
        if writes == last:
            return
        last = writes
        time.sleep(SILENCE_S)


def report(many: Figures, few: Figures, services: int, idle_s: float) -> None:
    print(f"{'reaction in seconds, median and worst':<44}{services:>6} services", end="")
    print(f"{BASELINE_SERVICES:>7} services   goal: at most {GOAL_REACTION_S}")
    for what, ours, theirs in (
        ("one more replica", many.growth_s, few.growth_s),
        ("the same, right after a restart", many.after_restart_s, few.after_restart_s),
        ("one less, until it gets no clients", many.shrinking_s, few.shrinking_s),
    ):
        print(f"  {f'{what} ({len(ours)})':<42}{summary(ours)} {summary(theirs)}")
    print(f"{'start until the first reaction':<44}{many.restart_s:15.1f} {few.restart_s:15.1f}")
    before, after = many.before_idling, many.after_idling
    print(f"while nothing changes for {idle_s:.0f} s")
    print(f"  writes: {after.writes - before.writes} (goal: {GOAL_WRITES})")
    print(f"  reads: {after.reads - before.reads}")
    print(f"  passes over services: {after.passes - before.passes}")
    print(f"  CPU: {(after.cpu_s - before.cpu_s) / idle_s:.2f} cores")
    print(f"  memory: {after.memory_mib:.0f} MiB (goal: at most {GOAL_MIB})")


def summary(times_s: Sequence[float]) -> str:
    return f"{statistics.median(times_s):8.3f}{max(times_s):7.3f}"
