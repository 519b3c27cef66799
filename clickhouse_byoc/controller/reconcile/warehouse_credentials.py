"""The credentials of a warehouse in one pass: generated once, and then only restored."""

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.service_status import State
from clickhouse_byoc.controller.reconcile.keeper.membership import LONG_RECHECK
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.scaling.steps import Action, Reason, Step
from clickhouse_byoc.warehouses.server.credentials import CredentialsSeen


def credentials_step(warehouse: Warehouse, seen: CredentialsSeen, *, has_run: bool) -> Step | None:
    """Returns the step that completes the Secret, or None if it is complete.

    Running servers keep the internal passwords with which they started, so new ones would stop
    replication at the next restart.
    """
    secret = f"Secret {warehouse.secret_name}"
    if seen.restorable:
        action, reason = Action.MAKE, Reason.CREDENTIALS_RESTORED
        message = f"{secret} lacks {', '.join(seen.restorable)}, and is restored from its copy"
    elif not seen.lost:
        return None
    elif seen.exists or has_run:
        action, reason = Action.WAIT, Reason.CREDENTIALS_LOST
        message = (
            f"{secret} lacks {', '.join(seen.lost)}, and there is no copy: put the earlier values"
            f" back, or run `byoc warehouse reset-credentials {warehouse.name}`"
        )
    else:
        action, reason = Action.MAKE, Reason.WAREHOUSE_NOT_READY
        message = "passwords of the warehouse"
    return Step(
        action=action, reason=reason, state=State.DONE, message=message, look_again=LONG_RECHECK
    )


def ensure_credentials(step: Step, warehouse: Warehouse, world: World) -> None:
    if step.reason is Reason.CREDENTIALS_RESTORED:
        world.cluster.credentials.restore(warehouse)
    else:
        world.cluster.credentials.generate(warehouse)
