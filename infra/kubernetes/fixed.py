"""Changes that a deployment in an existing cluster does not support."""

from collections.abc import Iterable, Iterator

from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.fixed.refusal import mismatches, problem
from clickhouse_byoc.infra.fixed.state import Resource, first_values, text_at

CLUSTER = "byoc:kubernetes:Cluster"


def fixed_values(config: KubernetesStackConfig) -> dict[str, str]:
    """Returns the values by their keys in the stack file. Volumes and backups refer to objects in
    these buckets."""
    return {
        "name": config.name,
        "cluster.storageClass": config.cluster.storage_class,
        "storage.endpoint": config.storage.url,
        "storage.dataBucket": config.storage.data_bucket,
        "storage.backupBucket": config.storage.backup_bucket,
    }


def forbidden_changes(
    standing: Iterable[Resource], config: KubernetesStackConfig
) -> Iterator[Problem]:
    recorded = first_values(standing, CLUSTER)
    wanted = fixed_values(config).items()
    yield from mismatches(*((key, text_at(recorded, "fixed", key), value) for key, value in wanted))
    count, held = config.storage.pod_identities, int(recorded.get("podIdentities", 0))
    if count < held:
        wrong = f"is less than the existing deployment's {held}, and warehouses may use any of them"
        yield problem("storage.podIdentities", count, wrong, f"Use {held} or more")
