"""`byoc service routing`: which replica gets a client."""

from __future__ import annotations

from typing import Annotated

import typer

from clickhouse_byoc.cli.options import (
    CopyTimeoutOption,
    JsonOption,
    NameArgument,
    NamespaceOption,
    WaitOption,
)
from clickhouse_byoc.cli.services.lifecycle import finish
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.routing import Routing


def routing(
    name: NameArgument,
    choice: Annotated[Routing, typer.Argument(metavar="client|single|spread", show_default=False)],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    as_json: JsonOption = False,
) -> None:
    """Route by client address, to a single replica, or spread connections. Replaces no replica."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_routed

    services = services_of(stack, namespace)
    services.set_routing(name, choice)
    finish(services, name, is_routed if wait else None, timeout, as_json=as_json)
