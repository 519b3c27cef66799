"""The identities of the phases, for a control plane that chooses among them."""

from functools import partial

from clickhouse_byoc.infra.access.values import PhaseIdentities
from clickhouse_byoc.infra.azure.arm import ArmError, arm_in
from clickhouse_byoc.infra.azure.scope import scope
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.permissions.phases import Phase


def phase_identities(config: AzureStackConfig) -> PhaseIdentities | None:
    if config.access.client_id is None:
        return None
    return PhaseIdentities(
        names={phase: getattr(config.access.client_ids, phase.value) for phase in Phase},
        operating_access={"phase": Phase.OPERATE.value},
        provisioning_keys=(
            "endpoints.privateLink",
            "endpoints.publicSourceRanges",
            "storage.spareIdentities",
        ),
        denial=r"AuthorizationFailed|ForbiddenByRbac",
        find_refusal=partial(find_refusal, config),
    )


def find_refusal(config: AzureStackConfig, client_id: str, environment: Environment) -> str | None:
    try:
        arm_in(environment, tenant=config.tenant, client_id=client_id).get(scope(config).group_id)
    except ArmError as error:
        return str(error)
    return None
