"""Plans an upgrade from the versions that EKS reports."""

from typing import Any

from clickhouse_byoc.components.aws.eks_releases import Addon
from clickhouse_byoc.components.aws.node_pool import POOL_LABEL, PoolPurpose
from clickhouse_byoc.infra.aws.clients import clients
from clickhouse_byoc.infra.aws.preflight.identity import enter
from clickhouse_byoc.infra.aws.scope import scope
from clickhouse_byoc.infra.aws.upgrade.plan import Pool, RunningVersions, TargetVersions, plan
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.upgrade.step import Step, UpgradeError


def upgrade_steps(
    config: AwsStackConfig, environment: Environment, version: str
) -> tuple[Step, ...]:
    """Reads the current versions, with the stack's access role if it has one."""
    from botocore.exceptions import BotoCoreError, ClientError

    own = clients(config.region, environment)
    entry = enter(config, own)
    if not entry.admitted:
        refused = entry.results[-1]
        raise UpgradeError(f"{refused.found}. {refused.remedy}".strip())
    client = own if entry.key is None else clients(config.region, environment, entry.key)
    is_configured = version == config.cluster.version.value
    chosen = config.cluster.own_addon_versions if is_configured else {}
    try:
        running = find_running(client("eks"), scope(config).cluster_name)
    except (ClientError, BotoCoreError) as error:
        raise UpgradeError(str(error)) from error
    return plan(running, TargetVersions(version=version, addons=chosen))


def find_running(eks: Any, cluster: str) -> RunningVersions:
    """Raises the EKS client's error if the cluster does not exist."""
    described = eks.describe_cluster(name=cluster)["cluster"]
    return RunningVersions(
        control_plane=described["version"],
        pools=tuple(
            pool(eks, cluster, name) for name in list_names(eks, "list_nodegroups", cluster)
        ),
        addons={
            Addon(name): addon(eks, cluster, name)
            for name in list_names(eks, "list_addons", cluster)
            if name in set(Addon)
        },
    )


def list_names(eks: Any, operation: str, cluster: str) -> list[str]:
    key = operation.removeprefix("list_")
    pages = eks.get_paginator(operation).paginate(clusterName=cluster)
    return sorted(name for page in pages for name in page[key])


def pool(eks: Any, cluster: str, name: str) -> Pool:
    found = eks.describe_nodegroup(clusterName=cluster, nodegroupName=name)["nodegroup"]
    return Pool(
        name=name.removeprefix(f"{cluster}-"),
        version=found["version"],
        system=found.get("labels", {}).get(POOL_LABEL) == PoolPurpose.SYSTEM,
    )


def addon(eks: Any, cluster: str, name: str) -> str:
    found = eks.describe_addon(clusterName=cluster, addonName=name)["addon"]
    return str(found["addonVersion"])
