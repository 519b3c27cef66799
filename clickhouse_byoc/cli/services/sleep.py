"""`byoc service wake | sleep`."""

from __future__ import annotations

from clickhouse_byoc.cli.options import (
    TIMEOUT_MINUTES,
    CopyTimeoutOption,
    JsonOption,
    NameArgument,
    NamespaceOption,
    TimeoutOption,
    WaitOption,
)
from clickhouse_byoc.cli.services.lifecycle import finish
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE


def wake(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: CopyTimeoutOption = None,
    as_json: JsonOption = False,
) -> None:
    """Wake a sleeping service, as a client connection does."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_running

    services = services_of(stack, namespace)
    services.wake(name)
    finish(services, name, is_running if wait else None, timeout, as_json=as_json)


def sleep(
    name: NameArgument,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
    wait: WaitOption = True,
    timeout: TimeoutOption = TIMEOUT_MINUTES,
    as_json: JsonOption = False,
) -> None:
    """Put an idle service to sleep now. The next client connection wakes it."""
    from clickhouse_byoc.cli.connection import services_of
    from clickhouse_byoc.operations.services.state import is_idle

    services = services_of(stack, namespace)
    services.sleep(name)
    finish(services, name, is_idle if wait else None, timeout, as_json=as_json)
