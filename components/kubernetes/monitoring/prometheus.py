"""Prometheus collects metrics of all pods, evaluates rules and stores recent samples."""

from datetime import timedelta

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.containers import (
    LISTEN_ADDRESS,
    Compute,
    Container,
    Mount,
    Probe,
)
from clickhouse_byoc.components.kubernetes.kept_versions import kept_image
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.monitoring.alerts import alerts_of
from clickhouse_byoc.components.kubernetes.monitoring.args import MonitoringArgs
from clickhouse_byoc.components.kubernetes.monitoring.recordings import RECORDINGS, STEP
from clickhouse_byoc.components.kubernetes.monitoring.rules import rules_document
from clickhouse_byoc.components.kubernetes.monitoring.scrape_config import prometheus_document
from clickhouse_byoc.components.kubernetes.monitoring.thanos import (
    CONFIG_FILE,
    GRPC_PORT,
    object_storage_document,
    thanos_container,
)
from clickhouse_byoc.components.kubernetes.names import (
    WITH_PODS,
    ImageName,
    Namespace,
    Priority,
    ServiceAccount,
)
from clickhouse_byoc.components.kubernetes.rights import Right, grant, rights_in
from clickhouse_byoc.components.kubernetes.services import create_service
from clickhouse_byoc.components.kubernetes.volumes import (
    config_map_volume,
    scratch_volume,
    volume_claim,
)
from clickhouse_byoc.components.kubernetes.workload import Children, Metrics, Workload
from clickhouse_byoc.components.kubernetes.workloads import (
    create_service_account,
    create_stateful_set,
)
from clickhouse_byoc.contract.ports import MONITORING_PORTS
from clickhouse_byoc.contract.storage_events import translate_events

APP = "prometheus"
PORT = MONITORING_PORTS["prometheus"]
NOBODY = 65534
URL = f"http://{APP}.{Namespace.MONITORING}.svc:{PORT}"

CONFIG = Mount(volume="config", path="/etc/prometheus")
DATA = Mount(volume="data", path="/prometheus", read_only=False)
SCRATCH = Mount(volume="tmp", path="/tmp", read_only=False)  # noqa: S108 - a path in the pod

PROMETHEUS_RIGHTS = (
    Right(
        feature="discovery",
        group="",
        resource="pods",
        reasons={
            "get": "reads a changed pod",
            "list": "discovers pods with metrics",
            "watch": "sees immediately when pods are added or removed",
        },
        namespaces=WITH_PODS,
    ),
    Right(
        feature="discovery",
        group="",
        resource="nodes",
        reasons={
            "get": "reads a changed node",
            "list": "discovers kubelets",
            "watch": "sees immediately when nodes are added or removed",
        },
    ),
    Right(
        feature="container metrics",
        group="",
        resource="nodes/metrics",
        reasons={"get": "reads CPU and memory of containers and volume usage from the kubelet"},
    ),
)


def create_prometheus(children: Children, args: MonitoringArgs) -> pulumi.Resource:
    """Returns its service account."""
    documents = configuration(args)
    config_map = k8s.core.v1.ConfigMap(
        f"{children.prefix}-{APP}",
        metadata=metadata(args.deployment, APP, APP, namespace=Namespace.MONITORING),
        data=documents,
        opts=children.options(),
    )
    keys = args.thanos.restarts_with if args.thanos else ()
    workload = prometheus_workload(args, (*documents.values(), *keys))
    account = create_service_account(children, workload)
    bindings = grant(
        children, workload, rights_in(args.deployment.monitored_namespaces, PROMETHEUS_RIGHTS)
    )
    # Includes pods that are not ready. The pod is not ready if Thanos fails, which is when metrics
    # are needed most.
    ports = {"http": PORT} | ({"thanos-grpc": GRPC_PORT} if args.thanos is not None else {})
    service = create_service(children, workload, ports, publish_not_ready=True)
    claim = volume_claim(
        DATA.volume, storage_class=args.volumes_class, size_gib=args.prometheus.volume_gib
    )
    create_stateful_set(
        children,
        workload,
        account,
        config_map,
        service,
        *bindings,
        service_name=APP,
        claims=(claim,),
    )
    return account


def configuration(args: MonitoringArgs) -> dict[str, pulumi.Input[str]]:
    alerts = alerts_of(args.deployment)
    documents: dict[str, pulumi.Input[str]] = {
        "prometheus.yaml": prometheus_document(args.deployment, args.prometheus),
        "rules.yaml": translate_events(
            rules_document(RECORDINGS, alerts, step=STEP), args.deployment.cloud.storage_type
        ),
    }
    if args.thanos is not None:
        documents[CONFIG_FILE] = object_storage_document(args.thanos)
    return documents


def prometheus_workload(args: MonitoringArgs, config: tuple[pulumi.Input[str], ...]) -> Workload:
    sidecar = (
        (thanos_container(args.deployment, args.long_term, args.thanos, config=CONFIG, data=DATA),)
        if args.thanos is not None
        else ()
    )
    return Workload(
        deployment=args.deployment,
        namespace=Namespace.MONITORING,
        name=APP,
        component=APP,
        service_account=ServiceAccount.PROMETHEUS,
        uid=NOBODY,
        priority=Priority.OBSERVABILITY,
        containers=(prometheus_container(args), *sidecar),
        volumes=(config_map_volume(CONFIG.volume, APP), scratch_volume("tmp", size_mib=64)),
        replicas=args.prometheus.replicas,
        calls_api=True,
        metrics=Metrics(port=PORT),
        config=config,
        grace=timedelta(minutes=5),
        awaited=args.await_workloads,
    )


def prometheus_container(args: MonitoringArgs) -> Container:
    settings = args.prometheus
    return Container(
        name=APP,
        image=kept_image(args.deployment, ImageName.PROMETHEUS, args.after),
        args=(*SERVER_FLAGS, *(BLOCK_FLAGS if args.thanos is not None else ())),
        compute=Compute(cpu=settings.cpu, cpu_limit=settings.cpu_limit, memory=settings.memory),
        ports={"http": PORT},
        mounts=(CONFIG, DATA, SCRATCH),
        startup=Probe(path="/-/ready", port="http", period_seconds=5, failure_threshold=120),
        readiness=Probe(path="/-/ready", port="http", period_seconds=5),
        liveness=Probe(path="/-/healthy", port="http", period_seconds=20),
    )


SERVER_FLAGS = (
    f"--config.file={CONFIG.path}/prometheus.yaml",
    f"--storage.tsdb.path={DATA.path}",
    f"--web.listen-address=$({LISTEN_ADDRESS}):{PORT}",
    "--log.format=json",
)

# Thanos uploads blocks unchanged, so Prometheus must not compact them first.
BLOCK_FLAGS = ("--storage.tsdb.min-block-duration=2h", "--storage.tsdb.max-block-duration=2h")
