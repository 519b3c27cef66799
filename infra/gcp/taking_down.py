"""What must be true before a deployment can be deleted."""

from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.problem import ConfigError, Problem
from clickhouse_byoc.infra.gcp.scope import scope
from clickhouse_byoc.permissions.phases import Phase


def config_for_removal(config: GcpStackConfig) -> GcpStackConfig:
    """The same deployment, with the account for deleting it, if onboarding created one. The
    provider would refuse to delete a protected cluster only after everything in it is gone."""
    if not config.cluster.deletion_protection:
        return with_account(config)
    problem = Problem(
        field="byoc:cluster.deletionProtection",
        held="true",
        wrong="makes Pulumi refuse to delete the cluster",
        right="Set it to false and run `byoc up --no-policies` first",
    )
    raise ConfigError(config.name, (problem,))


def with_account(config: GcpStackConfig) -> GcpStackConfig:
    ours = {phase: scope(config).account_email(phase.value) for phase in Phase}
    if config.access.service_account not in ours.values():
        return config
    access = config.access.model_copy(update={"service_account": ours[Phase.DEPROVISION]})
    return config.model_copy(update={"access": access})
