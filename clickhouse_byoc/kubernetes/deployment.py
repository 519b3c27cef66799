"""A whole deployment in a cluster that exists already, as a component."""

from collections.abc import Mapping
from typing import Any

import pulumi

from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.config.stack import Cloud
from clickhouse_byoc.infra.kubernetes.program import deploy
from clickhouse_byoc.infra.library.arguments import SHARED_STAND_INS, StandIns
from clickhouse_byoc.infra.library.deployment import BaseDeployment
from clickhouse_byoc.infra.registered import Registered
from clickhouse_byoc.kubernetes.inputs import DeploymentArgs

STAND_INS: StandIns = {
    **{f"storage.{purpose}Bucket": "bucket-{}" for purpose in ("data", "backup", "monitoring")},
    "storage.serviceAccountAnnotations.*": "unknown-{}",
    **SHARED_STAND_INS,
}


class Deployment(BaseDeployment):
    """Installs the controller, the ingress and monitoring in the cluster of a kubeconfig context.

    The cluster and its Secrets must exist when the program runs. The component uses a Kubernetes
    provider of its own, not one from its options. Raises ArgumentError with all problems of its
    arguments.
    """

    _cloud = Cloud.KUBERNETES
    _stand_ins = STAND_INS

    def __init__(
        self, name: str, args: DeploymentArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(name, args, opts)

    def _provider_values(self, provider: Any) -> Mapping[str, pulumi.Output[str | None]]:
        return {}

    def _deploy(
        self,
        config: KubernetesStackConfig,
        provider: Any | None,
        auth_key: pulumi.Output[str] | None,
        opts: pulumi.ResourceOptions,
    ) -> Registered:
        return deploy(config, None, auth_key, opts)
