"""The plan and the result of an import, as text and as JSON."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from clickhouse_byoc.cli.output import (
    column,
    heading,
    pluralize,
    print_facts,
    print_line,
    print_table,
)
from clickhouse_byoc.operations.backups.view import format_bytes
from clickhouse_byoc.operations.durations import duration
from clickhouse_byoc.operations.importing.catalog import WORK_DATABASE
from clickhouse_byoc.operations.importing.comparing import Verdict
from clickhouse_byoc.operations.importing.partitions import count_bytes, count_rows
from clickhouse_byoc.operations.importing.plan import Note, Plan, TablePlan
from clickhouse_byoc.operations.importing.run import Result, TableResult

MAX_NAMED_PARTITIONS = 5
ADVICE = {
    Verdict.BEHIND: "the source has changed since the copy. Run the command again.",
    Verdict.OWN_ROWS: "the import has not written these rows, and leaves them alone. To get the"
    " source's instead, drop the partition and run the command again.",
    Verdict.ONLY_HERE: "the import removes no partition. Drop it if you do not need it.",
    Verdict.DIFFERENT: "neither side has changed, but the checksums differ. The next run copies"
    " the partition again.",
}


def print_plan(plan: Plan, warehouse: str, *, activate: bool) -> None:
    wanted = [parts for table in plan.tables for parts in table.wanted.values()]
    creates = ", ".join(count(n, kind) for kind, n in Counter(k for k, _ in created(plan)).items())
    size = format_bytes(sum(map(count_bytes, wanted)))
    print_facts(
        {
            "source": f"{plan.survey.source}, ClickHouse {plan.survey.shards[0].server.version}",
            "warehouse": f"{warehouse}, ClickHouse {plan.survey.warehouse.server.version}",
            "creates": creates or "nothing",
            "copies": f"{pluralize(len(wanted), 'partition')}, {size}" if wanted else "nothing",
        }
    )
    if changed := [each for each in plan.tables if each.wanted]:
        print_line()
        right = [column(title, right=True) for title in ("PARTITIONS", "REPLACED", "ROWS", "SIZE")]
        print_table([column("TABLE"), column("ENGINE"), *right], [plan_row(t) for t in changed])
    if waiting := inactive(plan):
        heading("Activated at the end" if activate else "Inactive until a run with --activate")
        for name in waiting:
            print_line(f"- {name}")
    print_notes("Not copied", plan.left_out)
    print_notes("Cannot be filled", [Note(t.name, t.conflict) for t in plan.tables if t.conflict])
    print_notes("Notes", plan.notes)


def created(plan: Plan) -> list[tuple[str, str]]:
    """Returns the kind and name of each object that the import creates."""
    return [
        *(("database", name) for name in plan.databases),
        *((each.kind.lower(), each.name) for each in plan.definitions),
        *(("function", name) for name in plan.functions),
        *((each.kind, each.name) for each in plan.entities),
    ]


def count(number: int, kind: str) -> str:
    return f"{number} {kind[:-1]}ies" if number > 1 and kind[-1] == "y" else pluralize(number, kind)


def inactive(plan: Plan) -> list[str]:
    return [str(each) for each in plan.isolated if each.inactive]


def plan_row(table: TablePlan) -> list[str]:
    wanted, old, new = table.wanted, table.table.engine, f"Replicated{table.table.family}"
    shards = f", from {len(table.origins)} shards" if len(table.origins) > 1 else ""
    return [
        table.name,
        (new if old == new else f"{old} → {new}") + shards,
        f"{len(wanted)} of {len(table.partitions)}",
        str(len(table.replaced)),
        f"{sum(map(count_rows, wanted.values())):,}",
        format_bytes(sum(map(count_bytes, wanted.values()))),
    ]


def print_notes(title: str, notes: Sequence[Note]) -> None:
    if notes:
        heading(title)
    for each in notes:
        print_line(f"- {each.subject}: {each.text}")


def print_result(plan: Plan, result: Result) -> None:
    if result.tables:
        print_line()
        counts = [column("SOURCE", right=True), column("WAREHOUSE", right=True)]
        rows = [result_row(each) for each in result.tables]
        print_table([column("TABLE"), *counts, column("CHECKSUMS")], rows)
    verdicts = {each.verdict for table in result.tables for each in table.partitions}
    print_notes("Differences", [Note(v, advice) for v, advice in ADVICE.items() if v in verdicts])
    print_notes("Not copied", plan.left_out)
    print_notes("Notes", result.notes)
    print_notes("Failed", result.failures)
    print_line()
    if result.copied_bytes:
        speed = format_bytes(int(result.copied_bytes / result.copy_seconds))
        size, spent = format_bytes(result.copied_bytes), duration(result.copy_seconds)
        print_line(f"Copied {size} in {spent}, {speed}/s.")
    if result.without_password:
        print_line(
            f"These users cannot sign in yet: {', '.join(result.without_password)}. Use"
            " --password-hashes, or ALTER USER ... IDENTIFIED BY."
        )
    if (waiting := inactive(plan)) and not result.activated:
        print_line(f"Not activated: {', '.join(waiting)}.")
    if result.failures:
        print_line("The import is incomplete. Fix what failed, and run the command again.")
    elif result.is_equal:
        done = f"{pluralize(len(result.tables), 'table')} compared, all equal"
        print_line(f"{done if result.tables else 'No rows were compared'}.")
        print_line(f"After the last run, remove its records: DROP DATABASE {WORK_DATABASE}")


def result_row(table: TableResult) -> list[str]:
    differing: dict[Verdict, list[str]] = {}
    for each in table.partitions:
        if each.verdict is not Verdict.EQUAL:
            differing.setdefault(each.verdict, []).append(each.partition)
    return [
        table.name,
        f"{sum(each.source_rows for each in table.partitions):,}",
        f"{sum(each.rows for each in table.partitions):,}",
        "; ".join(f"{verdict}: {some(names)}" for verdict, names in differing.items()) or "equal",
    ]


def some(partitions: list[str]) -> str:
    more = len(partitions) - MAX_NAMED_PARTITIONS
    return ", ".join(partitions[:MAX_NAMED_PARTITIONS]) + (f" and {more} more" if more > 0 else "")


def plan_document(plan: Plan) -> dict[str, object]:
    """Omits definitions, which may hold secrets."""
    return {
        "source": plan.survey.source,
        "creates": [{"kind": kind, "name": name} for kind, name in created(plan)],
        "tables": [
            {
                "name": each.name,
                "engine": each.table.engine,
                "partitions": each.states,
                "bytesToCopy": sum(map(count_bytes, each.wanted.values())),
                "conflict": each.conflict,
            }
            for each in plan.tables
        ],
        "inactive": inactive(plan),
        "notCopied": plan.left_out,
        "notes": plan.notes,
    }


def result_document(plan: Plan, result: Result) -> dict[str, object]:
    return {"equal": result.is_equal, "plan": plan_document(plan), "result": result}
