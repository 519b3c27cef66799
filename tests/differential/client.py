"""A client that sends each statement to the warehouse and to the plain server."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field

from tests.differential.comparison import Ask, differences, read_schema, read_snapshot
from tests.differential.connection import Answer
from tests.differential.plain_server import for_one_server
from tests.differential.refusals import HOLDER, find_refusal, rewrite
from tests.differential.script import Address, Statement
from tests.differential.table_statements import NO_WAIT
from tests.differential.warehouse import comes_true

SCHEMA_STATEMENTS = ("CREATE", "DROP", "RENAME", "EXCHANGE", "ALTER TABLE", "ATTACH", "DETACH")


@dataclass(frozen=True, kw_only=True)
class Difference:
    client: str
    """Empty if it concerns all."""
    place: int
    """Of the step in the script."""
    kind: str
    details: tuple[str, ...]


@dataclass(kw_only=True)
class Client:
    name: str
    warehouse: Ask
    plain: Ask
    serving: Callable[[], Mapping[str, Ask]]
    patience_s: float = 0
    """How long replicas may take to catch up with earlier statements."""
    found: list[Difference] = field(default_factory=list)
    counts: Counter[str] = field(default_factory=Counter)
    ended: bool = False
    """Its objects differ, so nothing after that could be judged."""

    def send(self, place: int, statement: Statement) -> None:
        answer = self.ask_warehouse(place, statement)
        expected = self.plain(for_one_server(statement.sql))
        self.counts["failed on one server too" if expected.failed else "statements"] += 1
        if answer.meaning != expected.meaning:
            self.report(place, "another answer", [f"{answer}; on one server: {expected}"])
            self.ended = not statement.sql.startswith("SELECT")
        elif holds_at_once(statement):
            self.compare_schemas(place)
        if answer.failed or expected.failed:
            self.compare_after_failure(place)

    def ask_warehouse(self, place: int, statement: Statement) -> Answer:
        answer = self.warehouse(statement.sql)
        if answer.failed and (holder := HOLDER.search(answer.text)):
            return self.attach_on(holder[1], statement)
        refusal = find_refusal(statement.sql, answer)
        if refusal is None:
            return answer
        if statement.address in refusal.addresses:
            self.counts[f"refused: {refusal.name}"] += 1
        else:
            self.report(place, "refused at this address", [str(answer)])
        return self.warehouse(rewrite(statement.sql, refusal))

    def attach_on(self, rid: str, statement: Statement) -> Answer:
        self.counts["refused: the detached data is on another replica"] += 1
        [ask] = [ask for name, ask in self.serving().items() if rid in name.split()]
        answer = ask(statement.sql)
        self.warehouse(f"SYSTEM SYNC REPLICA {statement.sql.split()[2]}")
        return answer

    def compare_schemas(self, place: int) -> None:
        expected = read_schema(self.plain, self.name)
        seen = {replica: read_schema(ask, self.name) for replica, ask in self.serving().items()}
        late = [
            f"{replica}: {line}"
            for replica, schema in seen.items()
            for line in differences(expected, schema)
            if replica in self.serving()  # it may have left in the meantime
        ]
        if late:
            self.report(place, "not on all serving replicas when it returned", late)

    def compare_after_failure(self, place: int) -> None:
        """Covers all databases of this client. Those of the others are changing meanwhile."""
        expected = read_snapshot(self.plain, self.name)

        def differing() -> list[str]:
            return [
                f"{replica}: {line}"
                for replica, ask in self.serving().items()
                for line in differences(expected, read_snapshot(ask, self.name))
            ]

        is_equal = comes_true(lambda: not differing(), within_s=self.patience_s)
        if not is_equal and (lines := differing()):
            self.report(place, "the databases differ after a failure", lines)
            self.ended = True

    def report(self, place: int, kind: str, details: Iterable[str]) -> None:
        """Only the first of each kind."""
        if all(each.kind != kind for each in self.found):
            self.found.append(
                Difference(client=self.name, place=place, kind=kind, details=tuple(details))
            )


def holds_at_once(statement: Statement) -> bool:
    """The ingress promises it for schema statements."""
    translated = statement.address is not Address.INSIDE
    return (
        translated and statement.sql.startswith(SCHEMA_STATEMENTS) and NO_WAIT not in statement.sql
    )
