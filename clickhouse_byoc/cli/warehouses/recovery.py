"""`byoc warehouse recover-keeper`: bring back a warehouse whose Keeper lost its data."""

from __future__ import annotations

from datetime import timedelta

from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    JsonOption,
    NamespaceOption,
    TimeoutOption,
    WaitOption,
    WarehouseArgument,
)
from clickhouse_byoc.cli.output import print_json, print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE

PLAN = """\
Keeper of {name} has lost its data. The recovery will:
  1. Stop all servers of {name}. No service answers until the end.
  2. Delete Keeper's volumes, also those of a minority that still has data, and start it empty.
  3. Start all replicas, also sleeping and stopped ones, and register the rows that any of them has.
  4. Bring back users, roles, grants, functions, named collections and workloads from their copy.
What only Keeper had is lost:
  - rows of KeeperMap tables
  - the state of queues; S3Queue and AzureQueue tables stay detached, or would read all files again
  - unfinished mutations, and the history that makes repeated inserts harmless
  - changes of users and other definitions that were not copied yet
Rows of Memory and Buffer tables are lost with the restart."""


def recover_keeper(
    name: WarehouseArgument,
    yes: YesOption = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Recover a warehouse whose Keeper lost its data, with the rows that its replicas have."""
    from clickhouse_byoc.cli.confirmation import confirm_by_name, require_terminal
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.cli.waiting import progress_lines
    from clickhouse_byoc.operations.warehouses.keeper_recovery import KeeperRecovery

    operation = KeeperRecovery(warehouses=warehouses_of(stack, namespace), name=name)
    request = operation.running_request()
    if request is None:
        operation.refuse_unless_lost()
        say(PLAN.format(name=name))
        if not yes:
            require_terminal("byoc warehouse recover-keeper")
            confirm_by_name(f"This recovers warehouse {name}.", name)
        request = operation.request()
    if wait:
        with progress_lines() as progress:
            operation.wait(request, timedelta(minutes=timeout), progress)
    view = operation.warehouses.get(name)
    if as_json:
        print_json(view)
    elif wait and view.recovery is not None:
        print_line(f"{name} was recovered.")
        for note in view.recovery.notes:
            print_line(f"- {note}")
    else:
        print_line(f"{name} is being recovered. `byoc warehouse show {name}` shows the progress.")
