"""kube-state-metrics: metrics about the Kubernetes objects of the deployment."""

import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.containers import Compute, Container, Mount, Probe
from clickhouse_byoc.components.kubernetes.images import image
from clickhouse_byoc.components.kubernetes.labels import metadata
from clickhouse_byoc.components.kubernetes.monitoring.args import MonitoringArgs
from clickhouse_byoc.components.kubernetes.monitoring.custom_series import (
    CUSTOM_KINDS,
    custom_series_document,
)
from clickhouse_byoc.components.kubernetes.names import (
    API_GROUP,
    WITH_PODS,
    ImageName,
    Namespace,
    Priority,
    ServiceAccount,
)
from clickhouse_byoc.components.kubernetes.rights import Right, grant, rights_in
from clickhouse_byoc.components.kubernetes.volumes import config_map_volume
from clickhouse_byoc.components.kubernetes.workload import Children, Metrics, Workload
from clickhouse_byoc.components.kubernetes.workloads import (
    create_deployment,
    create_service_account,
)

APP = "kube-state-metrics"
PORT = 8080
TELEMETRY_PORT = 8081
NOBODY = 65534
CONFIG = Mount(volume="config", path="/etc/kube-state-metrics")
CONFIG_FILE = "custom-series.yaml"

WATCH = {"list": "reads all objects at startup", "watch": "keeps its metrics up to date"}

# API group and resource of each kind that a rule or a dashboard uses.
KINDS = (
    ("", "pods"),
    ("", "persistentvolumeclaims"),
    ("apps", "deployments"),
    ("apps", "statefulsets"),
)

STANDARD_RIGHTS = tuple(
    Right(feature="series", group=group, resource=resource, reasons=WATCH, namespaces=WITH_PODS)
    for group, resource in KINDS
)
KUBE_STATE_METRICS_RIGHTS = (
    *STANDARD_RIGHTS,
    *(
        Right(
            feature="series of our kinds",
            group=API_GROUP,
            resource=kind.plural,
            reasons=WATCH,
            # It lists them in each namespace of --namespaces, and retries when access is denied.
            namespaces=WITH_PODS,
        )
        for kind in CUSTOM_KINDS
    ),
    Right(
        feature="series of our kinds",
        group="apiextensions.k8s.io",
        resource="customresourcedefinitions",
        reasons={
            "list": "finds the versions of our custom resources",
            "watch": "waits until they exist",
        },
    ),
)


def create_kube_state_metrics(children: Children, args: MonitoringArgs) -> None:
    if not args.deployment.has_platform:  # so there are no custom resources
        workload = kube_state_metrics_workload(args, None)
        account = create_service_account(children, workload)
        rights = rights_in(args.deployment.monitored_namespaces, STANDARD_RIGHTS)
        create_deployment(children, workload, account, *grant(children, workload, rights))
        return
    document = custom_series_document()
    config_map = k8s.core.v1.ConfigMap(
        f"{children.prefix}-{APP}",
        metadata=metadata(args.deployment, APP, APP, namespace=Namespace.MONITORING),
        data={CONFIG_FILE: document},
        opts=children.options(),
    )
    workload = kube_state_metrics_workload(args, document)
    account = create_service_account(children, workload)
    bindings = grant(children, workload, KUBE_STATE_METRICS_RIGHTS)
    create_deployment(children, workload, account, config_map, *bindings)


def kube_state_metrics_workload(args: MonitoringArgs, document: str | None) -> Workload:
    """`document` configures the series of custom resources."""
    custom = f"--custom-resource-state-config-file={CONFIG.path}/{CONFIG_FILE}"
    container = Container(
        name=APP,
        image=image(args.deployment, ImageName.KUBE_STATE_METRICS),
        args=(
            "--host=$(LISTEN_ADDRESS)",
            f"--port={PORT}",
            "--telemetry-host=$(LISTEN_ADDRESS)",
            f"--telemetry-port={TELEMETRY_PORT}",
            f"--namespaces={','.join(args.deployment.monitored_namespaces)}",
            f"--resources={','.join(resource for _, resource in KINDS)}",
            *([custom] if document else ()),
        ),
        compute=Compute(cpu="50m", cpu_limit="500m", memory="256Mi"),
        ports={"http": PORT, "telemetry": TELEMETRY_PORT},
        mounts=(CONFIG,) if document else (),
        readiness=Probe(path="/readyz", port="telemetry"),
        liveness=Probe(path="/livez", port="http", period_seconds=20),
    )
    return Workload(
        deployment=args.deployment,
        namespace=Namespace.MONITORING,
        name=APP,
        component=APP,
        service_account=ServiceAccount.KUBE_STATE_METRICS,
        uid=NOBODY,
        priority=Priority.OBSERVABILITY,
        containers=(container,),
        volumes=(config_map_volume(CONFIG.volume, APP),) if document else (),
        calls_api=True,
        metrics=Metrics(port=PORT),
        config=(document,) if document else (),
        awaited=args.await_workloads,
    )
