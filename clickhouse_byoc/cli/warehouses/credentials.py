"""`byoc warehouse reset-credentials`: replace credentials that cannot be restored."""

from __future__ import annotations

from clickhouse_byoc.cli.deployments.options import YesOption
from clickhouse_byoc.cli.options import NamespaceOption, WarehouseArgument
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.contract.names import NAMESPACE


def reset_credentials(
    name: WarehouseArgument,
    yes: YesOption = False,
    stack: StackOption = None,
    namespace: NamespaceOption = NAMESPACE,
) -> None:
    """Generate new credentials in place of lost ones, and restart the servers if they need it."""
    from clickhouse_byoc.cli.confirmation import confirm_by_name, require_terminal
    from clickhouse_byoc.cli.connection import warehouses_of
    from clickhouse_byoc.operations.warehouses.credentials import CredentialsReset, needs_restart

    operation = CredentialsReset(warehouses=warehouses_of(stack, namespace), name=name)
    lost = operation.lost()
    say(f"These get new values: {', '.join(lost)}.")
    if needs_restart(lost):
        say("All servers restart at the same time. No service answers until they are back.")
    if not yes:
        require_terminal("byoc warehouse reset-credentials")
        confirm_by_name(f"This resets the lost credentials of warehouse {name}.", name)
    print_line(f"The new credentials are in Secret {namespace}/{operation.reset()}.")
    say(f"`byoc warehouse show {name}` shows when it is ready again.")
