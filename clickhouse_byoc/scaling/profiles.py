"""Sizes of replicas that people can choose from."""

from __future__ import annotations

from dataclasses import dataclass

GIB_PER_CPU = 4
MIN_CPUS = 2


@dataclass(frozen=True, kw_only=True)
class Profile:
    cpus: int

    @property
    def name(self) -> str:
        return f"v1-standard-byoc-{self.cpus}"

    @property
    def memory_gib(self) -> int:
        return self.cpus * GIB_PER_CPU


def profiles(largest_gib: int) -> tuple[Profile, ...]:
    """Sizes that fill nodes well: powers of two, and the largest one that a node can hold."""
    largest = largest_gib // GIB_PER_CPU
    doubling = [MIN_CPUS]
    while doubling[-1] * 2 <= largest:
        doubling.append(doubling[-1] * 2)
    sizes = sorted({*doubling, largest}) if largest >= MIN_CPUS else []
    return tuple(Profile(cpus=cpus) for cpus in sizes)


def largest_on(cpu_millicores: int, memory_bytes: int) -> int:
    """GiB of the largest replica that fits into a node's allocatable resources, next to the pods
    that run on every node."""
    reserved_millicores, reserved_bytes = 500, 1024**3
    by_cpu = (cpu_millicores - reserved_millicores) // 1000
    by_memory = (memory_bytes - reserved_bytes) // (GIB_PER_CPU * 1024**3)
    return max(min(by_cpu, by_memory), 0) * GIB_PER_CPU
