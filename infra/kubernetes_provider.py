"""The Kubernetes provider for the layers inside the cluster."""

import json
from collections.abc import Sequence

import pulumi
from pulumi.runtime.rpc import unwrap_rpc_secret

from clickhouse_byoc.components.kubernetes.guarded_provider import GuardedProvider
from clickhouse_byoc.infra.fixed.own_state import find_own_state
from clickhouse_byoc.infra.fixed.replacements import replacement_guard
from clickhouse_byoc.infra.fixed.state import KUBERNETES_PROVIDER, name_of, of_type, values_of
from clickhouse_byoc.infra.nesting import nested_name

SECOND_UPDATE = (
    "The cluster has a new certificate authority. This update only prepares the Kubernetes provider"
    " for it. Run a second update before the new authority is activated."
)


def kubernetes_provider(
    kubeconfig: pulumi.Input[str],
    after: Sequence[pulumi.Resource],
    name: str = "kubernetes",
    *,
    parent: pulumi.Resource | None = None,
    cluster_identifier: pulumi.Input[str],
) -> GuardedProvider:
    """Waits for everything that pods need, because those that start earlier have no identity in
    the cloud. While `cluster_identifier` stays the same, a new address or CA replaces nothing."""
    opts = pulumi.ResourceOptions(parent=parent, depends_on=list(after))
    name = nested_name(name, opts)
    guard = replacement_guard(name, kubeconfig)
    provider = GuardedProvider(
        name,
        kubeconfig=pulumi.Output.from_input(kubeconfig).apply(
            lambda text: postpone_new_authority(name, text)
        ),
        cluster_identifier=cluster_identifier,
        enable_server_side_apply=True,
        # Update in place: a replacement would delete objects that pods still mount.
        enable_config_map_mutable=True,
        enable_secret_mutable=True,
        # Overwrites manual changes and takes ownership of all fields that the program sets.
        enable_patch_force=True,
        opts=opts.merge(guard),
    )
    provider.guard, provider.cluster = guard, pulumi.Output.from_input(kubeconfig)
    return provider


async def postpone_new_authority(name: str, kubeconfig: str) -> str:
    """Earlier releases recorded no identifier, and the provider ignores one that is added in the
    same update as a new CA. So the update that adds it keeps the recorded CA."""
    providers = of_type(await find_own_state(), KUBERNETES_PROVIDER)
    recorded = next((values_of(each) for each in providers if name_of(each) == name), None)
    if not recorded or recorded.get("clusterIdentifier"):
        return kubeconfig
    held, wanted = json.loads(unwrap_rpc_secret(recorded["kubeconfig"])), json.loads(kubeconfig)
    [old], [new] = held["clusters"], wanted["clusters"]
    if old == new or old["cluster"]["server"] != new["cluster"]["server"]:
        return kubeconfig
    pulumi.log.warn(SECOND_UPDATE)
    return json.dumps(wanted | {"clusters": [old]}, indent=2)
