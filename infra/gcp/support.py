"""Implements `CloudSupport` for Google Cloud. Each function imports what it needs, so that commands
that only read a project do not load the provider's SDK."""

from collections.abc import Iterable, Sequence
from typing import Any

from clickhouse_byoc.infra.access.values import PhaseIdentities
from clickhouse_byoc.infra.clouds import Program, Resource
from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.libraries import require_libraries
from clickhouse_byoc.infra.orphans.scan import Scan
from clickhouse_byoc.infra.pending.plan import LookupResult, Pending
from clickhouse_byoc.infra.preflight.account_check import AccountCheck, CheckResult
from clickhouse_byoc.infra.upgrade.step import Step


def provider(config: GcpStackConfig) -> Any:
    require_libraries("gcp", "pulumi_gcp")
    from clickhouse_byoc.infra.gcp.provider import gcp_provider

    return gcp_provider(config)


def program() -> Program[GcpStackConfig]:
    from clickhouse_byoc.infra.gcp.program import deploy

    return deploy


def onboard(config: GcpStackConfig) -> None:
    require_libraries("gcp", "pulumi_gcp")
    from clickhouse_byoc.infra.gcp.program import onboard

    onboard(config)


def config_for_removal(config: GcpStackConfig) -> GcpStackConfig:
    from clickhouse_byoc.infra.gcp.taking_down import config_for_removal

    return config_for_removal(config)


def profile(config: GcpStackConfig) -> dict[str, Any] | None:
    """The provider impersonates the access account itself, so no profile is needed."""
    return None


def phase_identities(config: GcpStackConfig) -> PhaseIdentities | None:
    from clickhouse_byoc.infra.gcp.access.phases import phase_identities

    return phase_identities(config)


def preflight(config: GcpStackConfig, environment: Environment) -> list[AccountCheck]:
    from clickhouse_byoc.infra.gcp.preflight.run import run_project_checks

    return run_project_checks(config, environment)


def problems_before_up(config: GcpStackConfig, environment: Environment) -> list[CheckResult]:
    from clickhouse_byoc.infra.gcp.preflight.run import problems_before_up

    return problems_before_up(config, environment)


def leftovers(
    config: GcpStackConfig, environment: Environment, standing: Sequence[Resource]
) -> Scan:
    from clickhouse_byoc.infra.gcp.google import GoogleError, google_in
    from clickhouse_byoc.infra.gcp.leftovers import scan
    from clickhouse_byoc.infra.orphans.scan import Unknown

    try:
        google = google_in(environment)
    except GoogleError as error:
        return Scan(orphans=(), unknown=(Unknown(kind="everything", why=str(error)),))
    return scan(config, google, standing)


def rights_for_leftovers(config: GcpStackConfig) -> dict[str, Any]:
    from clickhouse_byoc.infra.gcp.leftovers import rights

    return rights()


def look_up_pending(
    creates: Sequence[Pending], config: GcpStackConfig, environment: Environment, *, leaving: bool
) -> dict[str, LookupResult]:
    from clickhouse_byoc.infra.gcp.google import GoogleError, google_in
    from clickhouse_byoc.infra.gcp.pending import look_up_pending
    from clickhouse_byoc.infra.gcp.taking_down import with_account
    from clickhouse_byoc.infra.pending.plan import LookupStatus

    acting = with_account(config) if leaving else config
    try:
        google = google_in(environment, acting.access.service_account)
    except GoogleError as error:
        return {
            create.urn: LookupResult(fate=LookupStatus.UNKNOWN, why=str(error))
            for create in creates
        }
    return look_up_pending(creates, config.name, google)


def fixed_changes(standing: Iterable[Resource], config: GcpStackConfig) -> tuple[Problem, ...]:
    from clickhouse_byoc.infra.fixed.separation import late_separations
    from clickhouse_byoc.infra.gcp.fixed.fields import forbidden_changes
    from clickhouse_byoc.infra.gcp.fixed.pools import pool_changes
    from clickhouse_byoc.infra.gcp.fixed.recorded import recorded_settings

    held = list(standing)
    if (was := recorded_settings(held)) is None:
        return ()
    return tuple(forbidden_changes(was, config)) or (
        *pool_changes(held, config),
        *late_separations(held, config.storage.warehouse_buckets),
    )


def upgrade_steps(
    config: GcpStackConfig, environment: Environment, version: str
) -> tuple[Step, ...]:
    from clickhouse_byoc.infra.upgrade.step import UpgradeError

    raise UpgradeError(
        "GKE upgrades the cluster itself, with the versions of its release channel. Choose when"
        " with byoc:cluster.releaseChannel, maintenanceWindow and maintenanceExclusions."
    )


def is_emulated(environment: Environment) -> bool:
    from clickhouse_byoc.infra.gcp.emulated import is_emulated

    return is_emulated(environment)
