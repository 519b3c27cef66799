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
from clickhouse_byoc.cli.output import say
from clickhouse_byoc.cli.services.lifecycle import finish
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.routing import ROUTING_MEANINGS, Routing


def routing(
    name: NameArgument,
    choice: Annotated[Routing, typer.Argument(metavar="ROUTING", show_default=False)],
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    as_json: JsonOption = False,
) -> None:
    """Set the routing: `client`, `single` or `spread`. Replaces no replica."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_routed

    services = services_of(stack, namespace)
    services.set_routing(name, choice)
    finish(services, name, is_routed if wait else None, timeout, as_json=as_json)
    say(f"The routing of {name} is {choice}: {ROUTING_MEANINGS[choice]}.")
