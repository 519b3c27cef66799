"""Generates the script of a seed: one scene of each kind, with random clients."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator, Sequence
from random import Random

from tests.differential.script import Action, Address, Event, Statement, Step, format_script
from tests.differential.unhappy.clients import BRIEF_TIMEOUT_S
from tests.differential.unhappy.initial_state import GRANTS, PARAMETERS
from tests.differential.unhappy.statements import RULES

SUITE_SEEDS = (7, 19, 20, 21, 36, 71, 77)
"""A change of the rules changes their scripts. Decision 0079 says what these have found."""
SESSIONS = (Address.NATIVE, Address.NATIVE, Address.SESSION, Address.BRIEF)
ADDRESSES = (*SESSIONS, Address.POOL, Address.POOL)
WIDE_USERS = ("default", "owner", "owner", "deputy")
USERS = (*WIDE_USERS, *GRANTS)


def script_of(seed: int) -> list[Step]:
    """The scenes that may drop a database come last."""
    random = Random(seed)
    scenes = [changed_context, narrow_grants, syntax_error, cancel, lag, pool]
    random.shuffle(scenes)
    return [step for scene in (*scenes, dependents, lost_database) for step in scene(random)]


class Speaker:
    """Writes the statements of one client."""

    def __init__(self, random: Random, addresses: Sequence[Address], users: Sequence[str]) -> None:
        self.random, self.address, self.user = (
            random,
            random.choice(addresses),
            random.choice(users),
        )

    def draw(self, *templates: str) -> list[Statement]:
        """Begins with a SET if a native client needs parameters. Others have them in the URL."""
        texts = [expand(each, self.random) for each in templates]
        if self.address is Address.NATIVE and any("{" in each for each in texts):
            texts.insert(0, "SET " + ", ".join(f"{k} = '{v}'" for k, v in PARAMETERS.items()))
        return [Statement(address=self.address, client=self.user, sql=each) for each in texts]


def expand(template: str, random: Random) -> str:
    return re.sub(r"<(\w+)>", lambda rule: expand(random.choice(RULES[rule[1]]), random), template)


def changed_context(random: Random) -> Iterator[Step]:
    speaker = Speaker(random, SESSIONS, (*WIDE_USERS, "member"))
    yield from speaker.draw("<context>", "<change>", "<context>", "<change>")


def narrow_grants(random: Random) -> Iterator[Step]:
    yield from Speaker(random, ADDRESSES, ("loader", "single")).draw("<copy>")
    yield from Speaker(random, ADDRESSES, ("editor", "single")).draw("<alter>", "<change>")


def syntax_error(random: Random) -> Iterator[Step]:
    kind = random.choice(("<alter>", "<copy>", "<rename>", "<database_removal>"))
    yield from Speaker(random, ADDRESSES, WIDE_USERS).draw(f"{kind}<mistake>", "<alter>")


def cancel(random: Random) -> Iterator[Step]:
    *before, slow = Speaker(random, ADDRESSES, (*WIDE_USERS, "loader")).draw("<slow_copy>")
    yield from (*before, Event(action=Action.CANCEL), slow)


def lag(random: Random) -> Iterator[Step]:
    """A brief session would expire while its statement waits."""
    speaker = Speaker(random, (*SESSIONS, Address.BRIEF), ("default", *USERS))
    role = ["SET ROLE admin"] * (speaker.user == "member")
    *before, reading = speaker.draw("USE shop", *role, "<after_lag>")
    seconds = 2 * BRIEF_TIMEOUT_S if speaker.address is Address.BRIEF else 2
    yield from (*before, Event(action=Action.LAG, argument=str(seconds)))
    yield from Speaker(random, [Address.INGRESS], ["owner"]).draw("INSERT INTO s (id) VALUES (7)")
    yield reading


def pool(random: Random) -> Iterator[Step]:
    yield from Speaker(random, [Address.POOL], WIDE_USERS).draw("<copy>", "<change>")


def dependents(random: Random) -> Iterator[Step]:
    """The INSERT shows whether views still follow their source."""
    yield from Speaker(random, ADDRESSES, ["owner"]).draw(
        "<dependent>", "<change_of_source>", "INSERT INTO shop.s (id) VALUES (2<id>)"
    )


def lost_database(random: Random) -> Iterator[Step]:
    speaker = Speaker(random, SESSIONS, USERS)
    yield from speaker.draw("USE shop", "<database_removal>", "<removal>")


if __name__ == "__main__":
    print(format_script(script_of(int(sys.argv[1]))), end="")
