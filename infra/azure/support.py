"""Implements `CloudSupport` for Azure. Each function imports what it needs, so that commands that
only read a subscription do not load the provider's SDK."""

from collections.abc import Iterable, Sequence
from typing import Any

from clickhouse_byoc.infra.access.values import PhaseIdentities
from clickhouse_byoc.infra.clouds import Program, Resource
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.libraries import require_libraries
from clickhouse_byoc.infra.orphans.scan import Scan
from clickhouse_byoc.infra.pending.plan import LookupResult, Pending
from clickhouse_byoc.infra.preflight.account_check import AccountCheck, CheckResult
from clickhouse_byoc.infra.upgrade.step import Step


def provider(config: AzureStackConfig) -> Any:
    require_libraries("azure", "pulumi_azure")
    from clickhouse_byoc.infra.azure.provider import azure_provider

    return azure_provider(config)


def program() -> Program[AzureStackConfig]:
    from clickhouse_byoc.infra.azure.program import deploy

    return deploy


def config_for_removal(config: AzureStackConfig) -> AzureStackConfig:
    from clickhouse_byoc.infra.azure.taking_down import config_for_removal

    return config_for_removal(config)


def profile(config: AzureStackConfig) -> dict[str, Any] | None:
    """The provider signs in as the phase's identity itself, so no profile is needed."""
    return None


def onboard(config: AzureStackConfig) -> None:
    require_libraries("azure", "pulumi_azure")
    from clickhouse_byoc.infra.azure.access.program import onboard

    onboard(config)


def phase_identities(config: AzureStackConfig) -> PhaseIdentities | None:
    from clickhouse_byoc.infra.azure.access.phases import phase_identities

    return phase_identities(config)


def preflight(config: AzureStackConfig, environment: Environment) -> list[AccountCheck]:
    from clickhouse_byoc.infra.azure.preflight.run import run_subscription_checks
    from clickhouse_byoc.infra.azure.subscription import subscription_of

    return run_subscription_checks(subscription_of(config, environment))


def problems_before_up(config: AzureStackConfig, environment: Environment) -> list[CheckResult]:
    from clickhouse_byoc.infra.azure.preflight.run import problems_before_up
    from clickhouse_byoc.infra.azure.subscription import subscription_of

    return problems_before_up(subscription_of(config, environment))


def leftovers(
    config: AzureStackConfig, environment: Environment, standing: Sequence[Resource]
) -> Scan:
    from clickhouse_byoc.infra.azure.leftovers import scan
    from clickhouse_byoc.infra.azure.subscription import subscription_of

    return scan(subscription_of(config, environment, leaving=True), standing)


def rights_for_leftovers(config: AzureStackConfig) -> dict[str, Any]:
    from clickhouse_byoc.infra.azure.leftovers import rights

    return rights(config.subscription)


def look_up_pending(
    creates: Sequence[Pending], config: AzureStackConfig, environment: Environment, *, leaving: bool
) -> dict[str, LookupResult]:
    from clickhouse_byoc.infra.azure.pending import look_up_pending
    from clickhouse_byoc.infra.azure.subscription import subscription_of

    return look_up_pending(creates, subscription_of(config, environment, leaving=leaving))


def fixed_changes(standing: Iterable[Resource], config: AzureStackConfig) -> tuple[Problem, ...]:
    from clickhouse_byoc.infra.azure.fixed import forbidden_changes

    return tuple(forbidden_changes(standing, config))


def upgrade_steps(
    config: AzureStackConfig, environment: Environment, version: str
) -> tuple[Step, ...]:
    from clickhouse_byoc.infra.azure.subscription import subscription_of
    from clickhouse_byoc.infra.azure.upgrade import upgrade_steps

    return upgrade_steps(subscription_of(config, environment), version)


def is_emulated(environment: Environment) -> bool:
    from clickhouse_byoc.infra.azure.subscription import is_emulated

    return is_emulated(environment)
