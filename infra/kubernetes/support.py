"""Implements `CloudSupport` for a cluster that exists already. It has no account."""

from collections.abc import Iterable, Sequence
from typing import Any

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.infra.accounts import need_cloud
from clickhouse_byoc.infra.clouds import Program, Resource
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.environment import LOCAL_CLUSTER, Environment
from clickhouse_byoc.infra.kubernetes.fixed import forbidden_changes
from clickhouse_byoc.infra.orphans.scan import Scan, Unknown
from clickhouse_byoc.infra.pending.plan import LookupResult, Pending
from clickhouse_byoc.infra.preflight.account_check import AccountCheck, CheckResult

onboard = rights_for_leftovers = upgrade_steps = need_cloud


def provider(config: KubernetesStackConfig) -> Any:
    """The program creates the only provider itself."""


def program() -> Program[KubernetesStackConfig]:
    from clickhouse_byoc.infra.kubernetes.program import deploy

    return deploy


def config_for_removal(config: KubernetesStackConfig) -> KubernetesStackConfig:
    return config


def profile(config: KubernetesStackConfig) -> None:
    return None


def phase_identities(config: KubernetesStackConfig) -> None:
    return None


def preflight(config: KubernetesStackConfig, environment: Environment) -> list[AccountCheck]:
    from clickhouse_byoc.infra.kubernetes.preflight import run_checks

    return run_checks(config, environment)


def problems_before_up(
    config: KubernetesStackConfig, environment: Environment
) -> list[CheckResult]:
    from clickhouse_byoc.infra.kubernetes.preflight import problems_before_up

    return problems_before_up(config, environment)


def leftovers(
    config: KubernetesStackConfig, environment: Environment, standing: Sequence[Resource]
) -> Scan:
    from clickhouse_byoc.infra.kubernetes.api import open_api
    from clickhouse_byoc.infra.kubernetes.ownership import find_existing, orphans

    recorded, context = {each.get("id") for each in standing}, config.cluster.context
    try:
        with open_api(context, environment) as api:
            existing = [each for each in find_existing(api) if each.name not in recorded]
    except OperationError as error:
        return Scan(orphans=(), unknown=(Unknown(kind="everything", why=error.problem),))
    return Scan(orphans=orphans(existing, config.name, context), unknown=())


def look_up_pending(
    creates: Sequence[Pending],
    config: KubernetesStackConfig,
    environment: Environment,
    *,
    leaving: bool,
) -> dict[str, LookupResult]:
    return {}


def fixed_changes(
    standing: Iterable[Resource], config: KubernetesStackConfig
) -> tuple[Problem, ...]:
    return tuple(forbidden_changes(standing, config))


def is_emulated(environment: Environment) -> bool:
    return bool(environment.get(LOCAL_CLUSTER))
