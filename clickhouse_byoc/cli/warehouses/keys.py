"""`byoc warehouse rotate-key`: a new data key for an encrypted warehouse."""

from __future__ import annotations

from datetime import timedelta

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


def rotate_key(
    name: WarehouseArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Create a new data key and replace all replicas, without downtime, to use it."""
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.cli.waiting import progress_lines

    warehouses = warehouses_of(stack, namespace)
    wanted = warehouses.rotate_key(name)
    view = warehouses.get(name)
    if wait:
        with progress_lines() as progress:
            view = warehouses.wait(
                name,
                lambda found: (found.data_keys or 0) >= wanted,
                timedelta(minutes=timeout),
                progress,
                lambda found: f"{found.data_keys} of {wanted} data keys",
            )
    if as_json:
        print_json(view)
        return
    print_line(
        f"{name} has data key {wanted}."
        if wait
        else f"Data key {wanted} of {name} is being created."
    )
    say("Its replicas are being replaced to use it. `byoc service list` shows the progress.")
