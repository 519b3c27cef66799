"""A script: statements of independent clients, with events in between, and its text form.

    ingress s1_0: CREATE DATABASE s1_0_a
    inside s1_1: INSERT INTO s1_1_a.t1 ...
    event: restart primary
    event: compare

A client owns the objects whose names begin with its own name and an underscore, and touches no
others. So a script stays valid without any of its clients.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum


class Address(StrEnum):
    INGRESS = "ingress"
    """One HTTPS connection."""
    SESSION = "session"
    """One HTTP session through the ingress, with a new connection for each statement."""
    INSIDE = "inside"
    """One connection to the address inside the cluster, where nothing is translated."""
    BRIEF = "brief"
    """A session with a short `session_timeout`. Only `unhappy` has this and the following ones."""
    NATIVE = "native"
    """One native connection to the name for migrations."""
    POOL = "pool"
    """One HTTPS connection to each replica, used in turn."""


STACK_ADDRESSES = (Address.INGRESS, Address.SESSION, Address.INSIDE)


class Action(StrEnum):
    RESTART = "restart"
    """Of the named service. Like `resize`, it returns at once and goes on until `compare`."""
    RESIZE = "resize"
    """The primary, to this number of replicas."""
    SLEEP = "sleep"
    """The secondary service."""
    WAKE = "wake"
    KILL_CONTROLLER = "kill-controller"
    """Now, and once more after this number of changes."""
    BACKUP = "backup"
    """Also restores the backup, and compares the copy."""
    SWEEP = "sweep"
    """The collector deletes the garbage, and the replicas empty their caches."""
    COMPARE = "compare"
    """Every serving replica, once the services have settled."""
    LAG = "lag"
    """The replica of the sessions misses the next statement's rows, until the one after it has run
    for this number of seconds. Only `unhappy` has this and the following actions."""
    CANCEL = "cancel"
    """The next statement, once it reads rows."""
    RESET = "reset"
    """Restores the initial databases, and closes all connections."""


@dataclass(frozen=True, kw_only=True)
class Statement:
    address: Address
    client: str
    sql: str

    def __str__(self) -> str:
        return f"{self.address} {self.client}: {self.sql}"


@dataclass(frozen=True, kw_only=True)
class Event:
    action: Action
    argument: str = ""

    def __str__(self) -> str:
        return f"event: {self.action} {self.argument}".rstrip()


Step = Statement | Event
LINE = re.compile(r"event: (?P<action>\S+) ?(?P<argument>\S*)|(\w+) (\w+): (?P<sql>.+)")


def format_script(steps: Iterable[Step]) -> str:
    return "".join(f"{step}\n" for step in steps)


def parse_script(text: str) -> list[Step]:
    """Lines that begin with `--` are comments."""
    lines = (line.strip() for line in text.splitlines())
    return [parse_step(line) for line in lines if line and not line.startswith("--")]


def parse_step(line: str) -> Step:
    found = LINE.fullmatch(line)
    if found is None:
        raise ValueError(f"neither a statement nor an event: {line}")
    if found["action"]:
        return Event(action=Action(found["action"]), argument=found["argument"])
    return Statement(address=Address(found[3]), client=found[4], sql=found["sql"])


def steps_of(client: str, steps: Iterable[Step]) -> list[Step]:
    """Its statements, and all events."""
    return [step for step in steps if isinstance(step, Event) or step.client == client]
