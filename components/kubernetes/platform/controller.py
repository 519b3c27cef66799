"""The controller runs ClickHouse as specified by Warehouse and Service objects."""

import json
from collections.abc import Mapping
from datetime import date, timedelta

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.cloud import KeyService, StorageClass
from clickhouse_byoc.components.kubernetes.containers import Compute
from clickhouse_byoc.components.kubernetes.control_program import (
    CONTROL_UID,
    METRICS,
    VOLUMES,
    control_container,
)
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.images import image
from clickhouse_byoc.components.kubernetes.kept_versions import kept_image
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.monitoring.prometheus import URL
from clickhouse_byoc.components.kubernetes.names import (
    DEPLOYMENT_CONFIG_MAP,
    Autoscaling,
    Feature,
    ImageName,
    Namespace,
    Priority,
    ServiceAccount,
)
from clickhouse_byoc.components.kubernetes.platform.args import Buckets, IngressArgs
from clickhouse_byoc.components.kubernetes.platform.controller_rights import (
    ACCESS_RIGHTS,
    CONTROLLER_RIGHTS,
    TAILNET_RIGHTS,
)
from clickhouse_byoc.components.kubernetes.rights import Right, grant, rights_with
from clickhouse_byoc.components.kubernetes.workload import Children, Workload
from clickhouse_byoc.components.kubernetes.workloads import (
    create_deployment,
    create_service_account,
)
from clickhouse_byoc.contract.destinations import FACT, destinations_fact
from clickhouse_byoc.contract.hosting import HOSTING_FACT
from clickhouse_byoc.contract.mysql import MYSQL_FACT
from clickhouse_byoc.contract.names import (
    COPY_DAYS_FACT,
    DELETED_DAYS_FACT,
    EXPIRY_DAYS_FACT,
    IDENTITIES_FACT,
    TAGS_FACT,
    WAREHOUSE_BUCKETS_FACT,
)
from clickhouse_byoc.contract.volume import CLASSES_FACT

LEASE_RIGHTS = (
    Right(
        feature="one at a time",
        group="coordination.k8s.io",
        resource="leases",
        reasons={"create": "creates the lease for leader election"},
        namespaces=(Namespace.SYSTEM,),
    ),
    Right(
        feature="one at a time",
        group="coordination.k8s.io",
        resource="leases",
        reasons={
            "get": "waits while another controller may still be running",
            "update": "acquires the lease and renews it",
            "patch": "releases it on shutdown",
        },
        namespaces=(Namespace.SYSTEM,),
        names=("controller",),
    ),
)
VOLUME_RIGHTS = (
    Right(
        feature="volumes",
        group="apps",
        resource="statefulsets",
        reasons={"list": "reads the volume size in the stack"},
        namespaces=(Namespace.MONITORING,),
    ),
    Right(
        feature="volumes",
        group="",
        resource="persistentvolumeclaims",
        reasons={
            "list": "compares the size of existing volumes",
            "patch": "expands a volume without losing data",
        },
        namespaces=(Namespace.MONITORING,),
    ),
)


def controller_rights(features: frozenset[Feature]) -> tuple[Right, ...]:
    volumes = VOLUME_RIGHTS if Feature.MONITORING in features else ()
    paths = TAILNET_RIGHTS if Feature.TAILSCALE in features else ()
    return (
        *rights_with(features, CONTROLLER_RIGHTS),
        *ACCESS_RIGHTS,
        *paths,
        *LEASE_RIGHTS,
        *volumes,
    )


def create_controller(
    children: Children,
    deployment: Deployment,
    buckets: Buckets,
    autoscaling: Autoscaling,
    releases: Mapping[str, date],
    ingress: IngressArgs | None,
    features: frozenset[Feature],
    data_keys: KeyService | None,
    storage: StorageClass,
    foundation: tuple[pulumi.Resource, ...],
) -> pulumi.Resource:
    facts = deployment_facts(deployment, buckets, releases, ingress, data_keys, storage, foundation)
    config_map = k8s.core.v1.ConfigMap(
        f"{children.prefix}-{DEPLOYMENT_CONFIG_MAP}",
        metadata=metadata(
            deployment, DEPLOYMENT_CONFIG_MAP, "controller", namespace=Namespace.SYSTEM
        ),
        data=facts,
        opts=children.options(),
    )
    create_pod_accounts(children, deployment)
    workload = controller_workload(deployment, autoscaling, tuple(facts.values()))
    account = create_service_account(children, workload)
    bindings = grant(children, workload, controller_rights(features))
    # Stops the old pod first, so that an update does not wait until its lease expires.
    controller: pulumi.Resource = create_deployment(
        children, workload, account, config_map, *bindings, recreate=True
    )
    return controller


def create_pod_accounts(children: Children, deployment: Deployment) -> None:
    """Service accounts of the pods that the controller creates. They have no Kubernetes
    permissions; servers and the collector have a cloud identity, the others have none."""
    accounts = {
        ServiceAccount.CLICKHOUSE_SERVER: "server",
        ServiceAccount.CLICKHOUSE_KEEPER: "keeper",
        ServiceAccount.CLICKHOUSE_COLLECTOR: "collector",
        ServiceAccount.DEBEZIUM: "debezium",
    }
    for name, component in accounts.items():
        k8s.core.v1.ServiceAccount(
            f"{children.prefix}-{name}",
            metadata=metadata(
                deployment,
                name,
                component,
                namespace=Namespace.CLICKHOUSE,
                annotations=deployment.identity_annotations(name),
            ),
            automount_service_account_token=False,
            image_pull_secrets=deployment.pull_secrets,
            opts=children.options(),
        )


def deployment_facts(
    deployment: Deployment,
    buckets: Buckets,
    releases: Mapping[str, date],
    ingress: IngressArgs | None,
    data_keys: KeyService | None,
    storage: StorageClass,
    foundation: tuple[pulumi.Resource, ...],
) -> dict[str, pulumi.Input[str]]:
    """The controller's configuration, without secrets."""
    optional: dict[str, pulumi.Input[str]] = {}
    if data_keys is not None:
        optional = {"tde_key_arn": data_keys.key, "tde_role_arn": data_keys.opener}
    if deployment.largest_replica_gib is not None:
        optional["largest_replica_gib"] = str(deployment.largest_replica_gib)
    if pod_cidr := deployment.unmatched_pod_cidr:
        optional["unmatched_pod_cidr"] = pod_cidr
    if faster := storage.faster:
        optional[CLASSES_FACT] = json.dumps({mib_s: each.name for mib_s, each in faster.items()})
    if guest := deployment.cloud.guest:
        optional[HOSTING_FACT] = guest.hosting.as_fact()
    if (tags := deployment.cloud.owner_tags) is not None:
        optional[TAGS_FACT] = pulumi.Output.json_dumps(tags)
    if deployment.destinations:
        optional[FACT] = destinations_fact(deployment.destinations)
    if buckets.backup_copy_days:
        optional[COPY_DAYS_FACT] = str(buckets.backup_copy_days)
    if buckets.backup_expiry_days:
        optional[EXPIRY_DAYS_FACT] = str(buckets.backup_expiry_days)
    if buckets.identities:
        optional[IDENTITIES_FACT] = pulumi.Output.json_dumps(list(map(list, buckets.identities)))
    if buckets.warehouse_backups:
        optional[WAREHOUSE_BUCKETS_FACT] = pulumi.Output.all(*buckets.warehouse_backups).apply(
            " ".join
        )
    return optional | {
        "deployment": deployment.name,
        "cloud": deployment.cloud.name,
        "region": deployment.region,
        "account": deployment.account,
        "data_bucket": buckets.data,
        "backup_bucket": buckets.backup,
        "monitoring_bucket": buckets.monitoring,
        DELETED_DAYS_FACT: str(buckets.deleted_objects_days),
        "server_service_account": ServiceAccount.CLICKHOUSE_SERVER,
        "keeper_service_account": ServiceAccount.CLICKHOUSE_KEEPER,
        "collector_service_account": ServiceAccount.CLICKHOUSE_COLLECTOR,
        "image_server": kept_image(deployment, ImageName.CLICKHOUSE_SERVER, foundation),
        "image_keeper": kept_image(deployment, ImageName.CLICKHOUSE_KEEPER, foundation),
        "image_control": image(deployment, ImageName.CONTROL),
        "image_debezium": image(deployment, ImageName.DEBEZIUM),
        "releases": json.dumps({v: day.isoformat() for v, day in sorted(releases.items())}),
        **shown_hosts(ingress),
    }


def shown_hosts(ingress: IngressArgs | None) -> dict[str, str]:
    """Host names outside the cluster that are advertised to clients: of all services, and of single
    ones."""
    if ingress is None:
        return {}
    single = {
        f"{route.namespace}/{route.service}": route.shown_host
        for route in ingress.routes
        if route.shown_host
    }
    return {
        "host_pattern": next(iter(ingress.host_patterns), ""),
        "service_hosts": json.dumps(single),
        **({MYSQL_FACT: "true"} if ingress.mysql else {}),
    }


def sizing_environment(deployment: Deployment, autoscaling: Autoscaling) -> dict[str, str]:
    """Limits for autoscaling, and the address of the metrics."""
    monitored = Feature.MONITORING in deployment.features
    return {"AUTOSCALING": autoscaling} | ({"PROMETHEUS_URL": URL} if monitored else {})


def controller_workload(
    deployment: Deployment, autoscaling: Autoscaling, config: tuple[pulumi.Input[str], ...]
) -> Workload:
    tailnet = {"TAILNET": "true"} if Feature.TAILSCALE in deployment.features else {}
    container = control_container(
        deployment,
        "controller",
        "control.controller",
        Compute(cpu="200m", cpu_limit="1", memory="512Mi"),
        env=sizing_environment(deployment, autoscaling) | tailnet,
    )
    return Workload(
        deployment=deployment,
        namespace=Namespace.SYSTEM,
        name="controller",
        component="controller",
        service_account=ServiceAccount.CONTROLLER,
        uid=CONTROL_UID,
        priority=Priority.CONTROL,
        containers=(container,),
        volumes=VOLUMES,
        calls_api=True,
        metrics=METRICS,
        config=config,
        grace=timedelta(seconds=60),
    )
