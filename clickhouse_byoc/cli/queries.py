"""`byoc query`: single queries of a service."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.amounts import length
from clickhouse_byoc.cli.errors import CliError, UsageError
from clickhouse_byoc.cli.options import JsonOption, NameArgument, NamespaceOption
from clickhouse_byoc.cli.output import (
    column,
    heading,
    json_value,
    print_facts,
    print_json,
    print_line,
    print_table,
    printable,
)
from clickhouse_byoc.cli.services.queries import queries, truncate
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.operations.services.query_shapes import MAX_PERIOD, RunOrder
from clickhouse_byoc.operations.units import amount

if TYPE_CHECKING:
    from clickhouse_byoc.operations.services.query_runs import QueryRun, QueryRuns

IdArgument = Annotated[str, typer.Argument(metavar="ID", help="The query's id.")]

app = typer.Typer(
    name="query",
    help="Find slow queries, and cancel running ones. A sleeping service stays asleep.",
    no_args_is_help=True,
    add_completion=False,
    rich_markup_mode=None,
)


@app.command()
def running(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """List the queries that run now, on all replicas."""
    found = runs_of(name, stack, namespace).running()
    if as_json:
        print_json(found)
    elif found.queries:
        figures = [column(title, right=True) for title in ("time", "rows", "memory")]
        print_table(
            [column("id"), column("replica"), column("user"), *figures, column("query")],
            [
                (
                    *(each.id, each.replica, each.user, amount(each.seconds, "s")),
                    *(f"{each.read_rows:,}", amount(each.memory_bytes, "bytes")),
                    truncate(each.text),
                )
                for each in found.queries
            ],
        )
    elif not found.silent_replicas:
        print_line(f"{name} runs no queries.")
    if found.silent_replicas:
        silent = ", ".join(found.silent_replicas)
        raise CliError(f"The list is incomplete. These replicas did not answer: {silent}.")


@app.command()
def cancel(
    name: NameArgument,
    identity: IdArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Cancel a running query. An INSERT keeps the blocks that it has written."""
    runs_of(name, stack, namespace).cancel(identity)
    print_line(f"{identity} was told to stop.")


app.command("shapes")(queries)


@app.command()
def runs(
    name: NameArgument,
    shape: Annotated[str, typer.Argument(metavar="SHAPE", help="From `byoc query shapes`.")],
    since: Annotated[
        timedelta,
        typer.Option(metavar="TIME", parser=length, help="Period to cover.", show_default="1h"),
    ] = timedelta(hours=1),
    sort: Annotated[
        RunOrder, typer.Option(metavar="slowest|newest", help="Which come first.")
    ] = RunOrder.SLOWEST,
    most: Annotated[
        int, typer.Option("--limit", metavar="COUNT", min=1, max=500, help="Number of runs.")
    ] = 20,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """List the single runs of a shape."""
    if since > MAX_PERIOD:
        raise UsageError(f"--since is at most {MAX_PERIOD.days}d.")
    found = runs_of(name, stack, namespace).of_shape(shape, since=since, order=sort, most=most)
    if as_json:
        print_json(found)
    elif not found:
        print_line(f"{name} ran no query of this shape in this period.")
    else:
        titles = [*figures_of(found[0]), "error"]
        rows = [(each.id, *figures_of(each).values(), truncate(each.error)) for each in found]
        print_table([column(title) for title in ("id", *titles)], rows)


@app.command()
def show(
    name: NameArgument,
    identity: IdArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    as_json: JsonOption = False,
) -> None:
    """Show one run with its figures, and its plan with the indexes that it uses."""
    operations = runs_of(name, stack, namespace)
    run = operations.with_id(identity)
    plan = operations.explain(run)
    if as_json:
        print_json(json_value(run) | {"plan": plan.text, "planProblem": plan.problem})
        return
    facts = figures_of(run) | {"data read": amount(run.read_bytes, "bytes"), "shape": run.hash}
    if run.all_granules:
        facts["granules"] = f"{run.granules:,} of {run.all_granules:,} were left by the indexes"
    print_facts(facts | ({"error": run.error} if run.error else {}))
    heading("Query")
    print_line(printable(run.text))
    heading("Plan, for today's tables")
    print_line(printable(plan.text or plan.problem))


def figures_of(run: QueryRun) -> dict[str, str]:
    return {
        "started": f"{run.started_at:%Y-%m-%d %H:%M:%S} UTC",
        "user": run.user,
        "time": amount(run.seconds, "s"),
        "rows read": f"{run.read_rows:,}",
        "memory": amount(run.memory_bytes, "bytes"),
        "from cache": amount(run.cache_bytes, "bytes"),
        "from bucket": amount(run.bucket_bytes, "bytes"),
    }


def runs_of(name: str, stack: str | None, namespace: str) -> QueryRuns:
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.query_runs import QueryRuns

    services = services_of(stack, namespace)
    return QueryRuns(cluster=services.cluster, view=services.get(name))
