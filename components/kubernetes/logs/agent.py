"""The agent: an OpenTelemetry collector on each node, which reads the log files of its pods."""

from typing import Any

import pulumi
import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.containers import (
    Compute,
    Container,
    Mount,
    Probe,
    SecretKey,
)
from clickhouse_byoc.components.kubernetes.images import image
from clickhouse_byoc.components.kubernetes.labels import metadata, selector
from clickhouse_byoc.components.kubernetes.logs.args import LogsArgs
from clickhouse_byoc.components.kubernetes.logs.collector_config import (
    HEALTH_PORT,
    LOG_FOLDER,
    METRICS_PORT,
    PASSWORD,
    STATE_FOLDER,
    SYNCHRONOUS,
    collector_config,
)
from clickhouse_byoc.components.kubernetes.names import (
    ImageName,
    Namespace,
    Priority,
    ServiceAccount,
)
from clickhouse_byoc.components.kubernetes.pods import pod_template
from clickhouse_byoc.components.kubernetes.volumes import config_map_volume
from clickhouse_byoc.components.kubernetes.workload import Children, Metrics, Workload
from clickhouse_byoc.components.kubernetes.workloads import (
    create_service_account,
    workload_metadata,
)
from clickhouse_byoc.contract.log_store import AGENT_SECRET, PASSWORD_KEY

APP = "log-agent"
ROOT = 0
START_TIMEOUT = "25m"
CONFIG = Mount(volume="config", path="/etc/otelcol")
CONFIG_FILE = "config.yaml"
LOG_FILES = Mount(volume="log-files", path=LOG_FOLDER)
STATE = Mount(volume="state", path=STATE_FOLDER, read_only=False)


def create_agent(children: Children, args: LogsArgs) -> None:
    document = collector_config(args)
    config_map = k8s.core.v1.ConfigMap(
        f"{children.prefix}-{APP}",
        metadata=metadata(args.deployment, APP, APP, namespace=Namespace.LOGS),
        data={CONFIG_FILE: document},
        opts=children.options(),
    )
    workload = agent_workload(args, document)
    account = create_service_account(children, workload)
    create_daemon_set(children, workload, account, config_map)


def agent_workload(args: LogsArgs, document: str) -> Workload:
    container = Container(
        name=APP,
        image=image(args.deployment, ImageName.OTEL_COLLECTOR),
        args=(f"--config={CONFIG.path}/{CONFIG_FILE}", f"--feature-gates={SYNCHRONOUS}"),
        env={"GOMEMLIMIT": "220MiB"},
        secret_env={PASSWORD: SecretKey(secret=AGENT_SECRET, key=PASSWORD_KEY)},
        compute=Compute(cpu="50m", cpu_limit="500m", memory="256Mi"),
        ports={"health": HEALTH_PORT, "metrics": METRICS_PORT},
        mounts=(CONFIG, LOG_FILES, STATE),
        readiness=Probe(path="/", port="health"),
        liveness=Probe(path="/", port="health", period_seconds=20),
    )
    return Workload(
        deployment=args.deployment,
        namespace=Namespace.LOGS,
        name=APP,
        component=APP,
        service_account=ServiceAccount.LOG_AGENT,
        uid=ROOT,
        priority=Priority.OBSERVABILITY,
        containers=(container,),
        volumes=(
            config_map_volume(CONFIG.volume, APP),
            node_folder(LOG_FILES, kind="Directory"),
            node_folder(STATE, kind="DirectoryOrCreate"),
        ),
        metrics=Metrics(port=METRICS_PORT),
        config=(document,),
        awaited=args.await_workloads,
    )


def node_folder(mount: Mount, *, kind: str) -> dict[str, Any]:
    """Returns a hostPath volume that the container mounts at the same path as on the node."""
    return {"name": mount.volume, "host_path": {"path": mount.path, "type": kind}}


def create_daemon_set(children: Children, workload: Workload, *after: pulumi.Resource) -> None:
    """Its pods wait for their password, which exists once the log store does."""
    patient = pulumi.ResourceOptions(custom_timeouts=pulumi.CustomTimeouts(create=START_TIMEOUT))
    k8s.apps.v1.DaemonSet(
        f"{children.prefix}-{workload.name}",
        metadata=workload_metadata(workload),
        spec={
            "revision_history_limit": 3,
            "selector": {"match_labels": selector(workload.name)},
            "update_strategy": {
                "type": "RollingUpdate",
                "rolling_update": {"max_unavailable": "25%"},
            },
            "template": on_every_node(pod_template(workload)),
        },
        opts=pulumi.ResourceOptions.merge(children.options(*after), patient),
    )


def on_every_node(template: dict[str, Any]) -> dict[str, Any]:
    """Log files belong to root, and so does the folder that the kubelet creates for the state. The
    container has no capabilities, so root can only do what file permissions allow it."""
    spec = template["spec"]
    elsewhere = ("node_selector", "topology_spread_constraints")
    as_root = {"run_as_non_root": False}
    return template | {
        "spec": {key: value for key, value in spec.items() if key not in elsewhere}
        | {
            "tolerations": [{"operator": "Exists"}],
            "security_context": spec["security_context"] | as_root,
            "containers": [
                each | {"security_context": each["security_context"] | as_root}
                for each in spec["containers"]
            ],
        }
    }
