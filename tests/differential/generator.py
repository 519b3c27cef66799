"""`python -m tests.differential.generator SEED [MODE]` prints the script of a seed.

An event takes up to a minute or two, so several clients share each one. Hypothesis draws the events
first, and then the statements of each client as an example of their own.
"""

from __future__ import annotations

import itertools
import subprocess
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from hypothesis import HealthCheck, Phase, given, seed, settings
from hypothesis import strategies as st

from tests.differential import object_statements as objects
from tests.differential import table_statements as tables
from tests.differential.model import Habit, Model
from tests.differential.script import (
    STACK_ADDRESSES,
    Action,
    Address,
    Event,
    Statement,
    Step,
    format_script,
    parse_script,
)

COMPARE, SWEEP = Event(action=Action.COMPARE), Event(action=Action.SWEEP)
SUITE_SEED = 13
EXAMPLES = 4
"""The last one is used, because the first examples of Hypothesis are minimal."""
WEIGHTS = {
    tables.create_table: 2,
    tables.insert: 2,
    tables.insert_values: 2,
    tables.copy_rows: 1,
    tables.read: 2,
    tables.mutate: 3,
    tables.mutate_by_subquery: 5,
    tables.alter_table: 4,
    tables.change_parts: 1,
    tables.replace_partition: 1,
    tables.detach: 1,
    tables.move_table: 2,
    tables.drop_table: 1,
    objects.create_reader: 4,
    objects.drop_reader: 1,
    objects.change_access: 3,
    objects.change_function: 1,
}
RARE_HABITS = {Habit.ON_CLUSTER: 5, Habit.REPEATS: 4, Habit.ENGINES: 3}
"""One client in so many has it; one in two has any other."""
MAX_ATTEMPTS = 5
"""To find a change that applies."""
CHANGES = [change for change, weight in WEIGHTS.items() for _ in range(weight)]


@dataclass(frozen=True, kw_only=True)
class Mode:
    clients: int
    changes: int
    """Of each client in each round."""
    actions: tuple[Action, ...]
    """Each happens once, in any order."""


MODES = {
    "quick": Mode(clients=12, changes=4, actions=(Action.RESTART, Action.SLEEP, Action.BACKUP)),
    "long": Mode(
        clients=12,
        changes=6,
        actions=(Action.RESTART, Action.RESIZE, Action.SLEEP, Action.BACKUP),
    ),
}


@dataclass(frozen=True, kw_only=True)
class Round:
    """Statements, and the events after them."""

    events: tuple[Event, ...]
    during_replacement: bool = False

    def has(self, action: Action) -> bool:
        return any(event.action is action for event in self.events)


def script_of(number: int, mode: str) -> list[Step]:
    """In a new process. Hypothesis also draws the constants of imported modules, so in this one
    the script of a seed would change with the product."""
    argv = [sys.executable, "-m", "tests.differential.generator", str(number), mode]
    return parse_script(subprocess.check_output(argv, cwd=Path(__file__).parents[2], text=True))


def generate(number: int, mode: Mode) -> list[Step]:
    rounds = example(plans(mode), number)
    clients = []
    for place, address in zip(range(mode.clients), itertools.cycle(STACK_ADDRESSES)):
        strategy = clients_statements(f"s{number}_{place}", address, rounds, mode)
        clients.append(example(strategy, number * mode.clients + place))
    steps: list[Step] = []
    for place, each in enumerate(rounds):
        steps += [statement for client in clients for statement in client[place]]
        steps += each.events
    return steps


def example[T](strategy: st.SearchStrategy[T], number: int) -> T:
    drawn: list[T] = []

    @seed(number)
    @settings(
        max_examples=EXAMPLES,
        phases=[Phase.generate],
        database=None,
        deadline=None,
        suppress_health_check=list(HealthCheck),
    )
    @given(strategy)
    def collect(value: T) -> None:
        drawn.append(value)

    collect()
    return drawn[-1]


@st.composite
def plans(draw: st.DrawFn, mode: Mode) -> list[Round]:
    """The secondary is seeded first, so that all later changes meet shared objects."""
    rounds = [Round(events=(Event(action=Action.RESTART, argument="reports"), COMPARE))]
    for action in draw(st.permutations(mode.actions)):
        rounds += rounds_of(action, draw)
    return [*rounds, Round(events=(SWEEP, COMPARE))]


def rounds_of(action: Action, draw: st.DrawFn) -> list[Round]:
    if action is Action.SLEEP:
        sleep, wake = Event(action=action), Event(action=Action.WAKE)
        return [Round(events=(COMPARE, sleep, SWEEP)), Round(events=(wake, COMPARE))]
    kill = Event(action=Action.KILL_CONTROLLER, argument=str(draw(st.integers(1, 30))))
    arguments = {Action.RESTART: ["primary"], Action.RESIZE: ["3", "3", "5"], Action.BACKUP: [""]}
    event = Event(action=action, argument=draw(st.sampled_from(arguments[action])))
    events = (kill, event) if draw(st.booleans()) else (event,)
    if action is Action.RESIZE:
        back = Event(action=action, argument="2")
        return [
            Round(events=events),
            Round(events=(COMPARE, back, COMPARE, SWEEP), during_replacement=True),
        ]
    return [Round(events=(*events, COMPARE))]


@st.composite
def clients_statements(
    draw: st.DrawFn, client: str, address: Address, rounds: Sequence[Round], mode: Mode
) -> list[list[Statement]]:
    """For each round."""
    model = Model(draw=draw, client=client, address=address)
    model.habits = {habit for habit in Habit if model.one_in(RARE_HABITS.get(habit, 2))}
    return [
        [
            Statement(address=address, client=client, sql=sql)
            for sql in statements_of_round(model, each, mode, last=each is rounds[-1])
        ]
        for each in rounds
    ]


def statements_of_round(model: Model, this: Round, mode: Mode, *, last: bool) -> Iterator[str]:
    inside = model.address is Address.INSIDE
    if not model.databases:
        yield from objects.create_first_database(model)
        yield from tables.create_table(model)
        yield from tables.create_table(model)
    elif last:
        yield from tables.attach_all(model)
    elif not (inside and this.during_replacement):
        # There, the next connection need not see what the last one wrote.
        yield from changes_of_round(model, this, mode)
    if this.has(Action.COMPARE):
        for table in model.tables:
            table.pending = False


def changes_of_round(model: Model, this: Round, mode: Mode) -> Iterator[str]:
    if not model.one_in(4):
        yield from tables.attach_all(model)
    pending = any(table.pending for table in model.tables)
    database = Habit.DATABASES in model.habits and not pending and not model.one_in(3)
    if database and model.address is not Address.INSIDE:
        yield from objects.change_database(model)
    for _ in range(mode.changes):
        attempts = (list(model.pick(CHANGES)(model)) for _ in range(MAX_ATTEMPTS))
        yield from next(filter(None, attempts), [])
    if database and model.address is Address.INSIDE and not this.has(Action.BACKUP):
        # Last, and not before a backup: the other replicas follow only after a while.
        yield from objects.change_database(model)
    elif this.events[0].action not in (Action.COMPARE, Action.WAKE):
        yield from model.pick((tables.detach, tables.leave_mutation_pending))(model)


if __name__ == "__main__":
    chosen = MODES[sys.argv[2] if len(sys.argv) > 2 else "quick"]
    sys.stdout.write(format_script(generate(int(sys.argv[1]), chosen)))
