"""`byoc service tls`: turn TLS termination in the replicas on or off."""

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


def tls(
    name: NameArgument,
    secret: Annotated[
        str | None,
        typer.Option(metavar="NAME", help="Secret with tls.crt and tls.key.", show_default=False),
    ] = None,
    host: Annotated[
        list[str] | None,
        typer.Option(metavar="NAME", help="Host name that clients connect to; repeatable."),
    ] = None,
    off: Annotated[
        bool, typer.Option("--off", help="Stop terminating TLS in the replicas.")
    ] = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    as_json: JsonOption = False,
) -> None:
    """Terminate TLS in the replicas with your own certificate, without downtime."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.changes import tls_change
    from clickhouse_byoc.operations.services.state import is_running

    change = tls_change(secret, host or (), off=off)
    services = services_of(stack, namespace)
    services.change(name, change)
    finish(services, name, is_running if wait else None, timeout, as_json=as_json)
