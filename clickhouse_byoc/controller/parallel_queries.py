"""Query several replicas in parallel, so that a pass waits only for the slowest."""

from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from typing import Protocol, TypeVar

A = TypeVar("A")
B = TypeVar("B")

MAX_THREADS = 32


class MapFunction(Protocol):
    """Returns the results in the order of the arguments."""

    def __call__(self, question: Callable[[A], B], of: Iterable[A], /) -> list[B]: ...


def map_sequentially[A, B](question: Callable[[A], B], of: Iterable[A], /) -> list[B]:
    return [question(one) for one in of]


class ParallelMap:
    """One thread pool for many passes. No task in it waits for another."""

    def __init__(self, at_a_time: int = MAX_THREADS) -> None:
        self.threads = ThreadPoolExecutor(at_a_time, thread_name_prefix="ask")

    def __call__(self, question: Callable[[A], B], of: Iterable[A], /) -> list[B]:
        asked = list(of)
        if len(asked) < 2:
            return [question(one) for one in asked]
        return list(self.threads.map(question, asked))
