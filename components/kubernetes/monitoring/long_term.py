"""Reads the metrics that the Thanos sidecars have stored in the monitoring bucket.

The querier answers from Prometheus and from the store gateway. The compactor merges, thins out and
deletes. If any of them fails, Prometheus still collects metrics and answers recent questions.
"""

from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pulumi
import pulumi_kubernetes as k8s
import yaml

from clickhouse_byoc.components.kubernetes.cloud import ObjectStore
from clickhouse_byoc.components.kubernetes.containers import (
    LISTEN_ADDRESS,
    Compute,
    Container,
    Mount,
    Probe,
)
from clickhouse_byoc.components.kubernetes.images import image
from clickhouse_byoc.components.kubernetes.labels import metadata, selector
from clickhouse_byoc.components.kubernetes.monitoring.args import LongTermArgs, MonitoringArgs
from clickhouse_byoc.components.kubernetes.monitoring.memory import mebibytes
from clickhouse_byoc.components.kubernetes.monitoring.rules import duration
from clickhouse_byoc.components.kubernetes.monitoring.thanos import (
    CONFIG_FILE,
    GRPC_PORT,
    HTTP_PORT,
    object_storage_document,
)
from clickhouse_byoc.components.kubernetes.names import (
    ImageName,
    Namespace,
    Priority,
    ServiceAccount,
)
from clickhouse_byoc.components.kubernetes.services import create_service
from clickhouse_byoc.components.kubernetes.volumes import (
    config_map_volume,
    scratch_volume,
    volume_claim,
)
from clickhouse_byoc.components.kubernetes.workload import Children, Metrics, Workload
from clickhouse_byoc.components.kubernetes.workloads import (
    create_deployment,
    create_service_account,
    create_stateful_set,
)

QUERY, STORE, COMPACTOR = "thanos-query", "thanos-store", "thanos-compactor"
SIDECARS = "thanos-sidecar"
URL = f"http://{QUERY}.{Namespace.MONITORING}.svc:{HTTP_PORT}"
"""Answers queries like Prometheus, but has no /federate."""
NOBODY = 65534

CONFIG = Mount(volume="config", path="/etc/thanos")
DATA = Mount(volume="data", path="/var/thanos", read_only=False)
SCRATCH = Mount(volume="tmp", path="/tmp", read_only=False)  # noqa: S108 - a path in the pod

PORTS = {"http": HTTP_PORT, "grpc": GRPC_PORT}
HTTP_FLAG = f"--http-address=$({LISTEN_ADDRESS}):{HTTP_PORT}"
GRPC_FLAG = f"--grpc-address=$({LISTEN_ADDRESS}):{GRPC_PORT}"
READY = Probe(path="/-/ready", port="http")
ALIVE = Probe(path="/-/healthy", port="http", period_seconds=30)

INDEX_VOLUME_GIB = 10
"""The start of each block's index, which the store gateway can read again from the bucket."""
BUCKET_LEAD = timedelta(days=3)
"""The compactor deletes whole blocks two days after it has marked them. The bucket's own rule
deletes single objects, and must find none."""
MIN_RETENTION_FOR_DOWNSAMPLING = timedelta(days=14)
"""Thanos refuses to make blocks that it would delete at once."""


def create_long_term(
    children: Children, args: MonitoringArgs, store: ObjectStore, account: pulumi.Resource
) -> None:
    """`account` is the one of Prometheus, which alone has access to the bucket."""
    document = object_storage_document(store)
    config_map = k8s.core.v1.ConfigMap(
        f"{children.prefix}-thanos",
        metadata=metadata(args.deployment, "thanos", "thanos", namespace=Namespace.MONITORING),
        data={CONFIG_FILE: document},
        opts=children.options(),
    )
    sizes = {STORE: INDEX_VOLUME_GIB, COMPACTOR: args.long_term.compactor_volume_gib}
    for name, flags in (
        (STORE, store_flags(args.long_term)),
        (COMPACTOR, compactor_flags(args.long_term)),
    ):
        workload = bucket_workload(args, name, flags, document)
        claim = volume_claim(DATA.volume, storage_class=args.volumes_class, size_gib=sizes[name])
        create_stateful_set(
            children, workload, account, config_map, service_name=name, claims=(claim,)
        )
    create_addresses(children, args, SIDECARS, of="prometheus", port="thanos-grpc")
    create_addresses(children, args, STORE, of=STORE, port="grpc")
    querier = query_workload(args)
    create_service(children, querier, {"http": HTTP_PORT})
    create_deployment(children, querier, create_service_account(children, querier))


def bucket_workload(
    args: MonitoringArgs, name: str, flags: tuple[str, ...], document: pulumi.Input[str]
) -> Workload:
    memory_gib = args.long_term.memory_gib
    variables = args.thanos.environment if args.thanos else {}
    container = Container(
        name="thanos",
        image=image(args.deployment, ImageName.THANOS),
        args=(
            *flags,
            "--log.format=json",
            f"--data-dir={DATA.path}",
            f"--objstore.config-file={CONFIG.path}/{CONFIG_FILE}",
            HTTP_FLAG,
            # Prometheus and port forwarding reach the web page, which could delete metrics.
            "--disable-admin-operations",
        ),
        env={"GOMEMLIMIT": f"{memory_gib * 900}MiB", **variables},
        compute=Compute(cpu="50m", cpu_limit="1", memory=f"{memory_gib}Gi"),
        ports=PORTS if name == STORE else {"http": HTTP_PORT},
        mounts=(CONFIG, DATA, SCRATCH),
        # An index that the bucket has lost is read again for minutes.
        startup=replace(READY, period_seconds=5, failure_threshold=240),
        readiness=READY,
        liveness=ALIVE,
    )
    return thanos_workload(
        args,
        name,
        ServiceAccount.PROMETHEUS,
        container,
        volumes=(config_map_volume(CONFIG.volume, "thanos"), scratch_volume("tmp", size_mib=64)),
        config=(document, *(args.thanos.restarts_with if args.thanos else ())),
    )


def query_workload(args: MonitoringArgs) -> Workload:
    memory_gib = args.long_term.memory_gib
    container = Container(
        name="thanos",
        image=image(args.deployment, ImageName.THANOS),
        args=(*query_flags(), HTTP_FLAG, GRPC_FLAG),
        env={"GOMEMLIMIT": f"{memory_gib * 460}MiB"},
        compute=Compute(cpu="50m", cpu_limit="1", memory=mebibytes(512 * memory_gib)),
        ports=PORTS,
        readiness=READY,
        liveness=ALIVE,
    )
    return thanos_workload(args, QUERY, ServiceAccount.THANOS_QUERY, container)


def thanos_workload(
    args: MonitoringArgs,
    name: str,
    account: ServiceAccount,
    container: Container,
    *,
    volumes: tuple[Mapping[str, Any], ...] = (),
    config: tuple[pulumi.Input[str], ...] = (),
) -> Workload:
    return Workload(
        deployment=args.deployment,
        namespace=Namespace.MONITORING,
        name=name,
        component="thanos",
        service_account=account,
        uid=NOBODY,
        priority=Priority.OBSERVABILITY,
        containers=(container,),
        volumes=volumes,
        metrics=Metrics(port=HTTP_PORT),
        config=config,
        grace=timedelta(minutes=2),
        # A deployment does not fail because old metrics cannot be read.
        awaited=False,
    )


def store_flags(settings: LongTermArgs) -> tuple[str, ...]:
    """The defaults of its caches are larger than the memory of a small deployment."""
    return (
        "store",
        GRPC_FLAG,
        f"--index-cache-size={settings.memory_gib * 200}MiB",
        f"--chunk-pool-size={settings.memory_gib * 400}MiB",
        "--store.enable-index-header-lazy-reader",
    )


def compactor_flags(settings: LongTermArgs) -> tuple[str, ...]:
    kept = settings.retention - BUCKET_LEAD
    full = min(kept, settings.full_resolution or kept)
    thins_out = settings.downsampling and kept > MIN_RETENTION_FOR_DOWNSAMPLING
    return (
        "compact",
        "--wait",
        "--wait-interval=30m",
        f"--retention.resolution-raw={duration(full)}",
        f"--retention.resolution-5m={duration(kept)}",
        f"--retention.resolution-1h={duration(kept)}",
        *(() if thins_out else ("--downsampling.disable",)),
    )


def query_flags() -> tuple[str, ...]:
    """Samples of several Prometheus replicas become one series."""
    addresses = [f"dns+{name}.{Namespace.MONITORING}.svc:{GRPC_PORT}" for name in (SIDECARS, STORE)]
    endpoints = yaml.safe_dump({"endpoints": [{"address": each} for each in addresses]})
    return (
        "query",
        "--log.format=json",
        f"--endpoint.sd-config={endpoints}",
        # The other resolver does not read the hosts file.
        "--store.sd-dns-resolver=golang",
        "--query.replica-label=prometheus_replica",
        "--query.auto-downsampling",
    )


def create_addresses(
    children: Children, args: MonitoringArgs, name: str, *, of: str, port: str
) -> pulumi.Resource:
    """A DNS name for all pods of an app. The querier asks each of them, and finds out itself which
    ones answer."""
    service: pulumi.Resource = k8s.core.v1.Service(
        f"{children.prefix}-{name}",
        metadata=metadata(
            args.deployment,
            name,
            "thanos",
            namespace=Namespace.MONITORING,
            awaited=False,
        ),
        spec={
            "cluster_ip": "None",
            "publish_not_ready_addresses": True,
            "selector": selector(of),
            "ports": [{"name": "grpc", "port": GRPC_PORT, "target_port": port, "protocol": "TCP"}],
        },
        opts=children.options(),
    )
    return service
