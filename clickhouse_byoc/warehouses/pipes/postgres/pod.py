"""Debezium's pod and the Secret with its configuration, and what the pod's status says."""

import base64
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.model import Deployment
from clickhouse_byoc.contract.names import API_VERSION, GROUP, PIPE_LABEL, POOL_LABEL
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.timestamps import parse_timestamp
from clickhouse_byoc.warehouses.manifests.hosting import adapt_pod
from clickhouse_byoc.warehouses.manifests.parts import Manifest, common_labels
from clickhouse_byoc.warehouses.manifests.security_context import (
    restricted_container,
    restricted_pod,
)
from clickhouse_byoc.warehouses.pipes.postgres.debezium import CONFIG_FOLDER, PROPERTIES, Stage

APP = "debezium"
"""The name is also that of the service account, which has no permissions or cloud identity."""
STAGE, DIGEST = f"{GROUP}/stage", f"{GROUP}/digest"
MEMORY_MIB, HEAP_MIB = 768, 448
JAVA_OPTIONS = (
    f"-Xms64m -Xmx{HEAP_MIB}m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError -Duser.timezone=UTC"
)
HEAP_FULL_CODE = 3
MAX_ERROR_CHARS = 600


@dataclass(frozen=True, kw_only=True)
class DebeziumPod:
    stage: Stage
    digest: str
    created_at: datetime
    deleting: bool = False
    evicted: bool = False
    running: bool = False
    waiting: str = ""
    """Why the container has not started."""
    error: str = ""
    """The error with which the container last ended."""
    out_of_memory: bool = False


def pod_name(pipe: Pipe) -> str:
    """Names both the pod and its Secret. The fixed name keeps a pipe from having two pods."""
    return f"{APP}-{pipe.name}-{pipe.uid[:8]}"


def metadata(pipe: Pipe, warehouse: str) -> Manifest:
    owner = {"apiVersion": API_VERSION, "kind": "Pipe", "name": pipe.name, "uid": pipe.uid}
    return {
        "name": pod_name(pipe),
        "namespace": pipe.namespace,
        "labels": common_labels(APP, pod_name(pipe), warehouse) | {PIPE_LABEL: pipe.name},
        "ownerReferences": [owner | {"controller": True, "blockOwnerDeletion": False}],
    }


def config_secret(pipe: Pipe, warehouse: str, files: Mapping[str, str]) -> Manifest:
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": metadata(pipe, warehouse),
        "data": {name: base64.b64encode(text.encode()).decode() for name, text in files.items()},
    }


def debezium_pod(
    deployment: Deployment, pipe: Pipe, warehouse: str, stage: Stage, digest: str
) -> Manifest:
    """Node autoscalers may move the pod, unless that would repeat a snapshot."""
    movable = "false" if stage is Stage.SNAPSHOT else "true"
    annotations = {
        STAGE: stage.value,
        DIGEST: digest,
        "cluster-autoscaler.kubernetes.io/safe-to-evict": movable,
    }
    memory = f"{MEMORY_MIB}Mi"
    container = {
        "name": APP,
        "image": deployment.image_debezium,
        "env": [
            {"name": "JAVA_OPTS", "value": JAVA_OPTIONS},
            # The image turns on a Java agent, which takes 100 MiB and whose file our mount hides.
            {"name": "OTEL_ENABLED", "value": "false"},
            {"name": "QUARKUS_CONFIG_LOCATIONS", "value": f"{CONFIG_FOLDER}/{PROPERTIES}"},
        ],
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "resources": {"requests": {"cpu": "100m", "memory": memory}, "limits": {"memory": memory}},
        "securityContext": restricted_container(),
        "volumeMounts": [
            {"name": "config", "mountPath": CONFIG_FOLDER, "readOnly": True},
            {"name": "tmp", "mountPath": "/tmp"},  # noqa: S108 - in the pod
        ],
    }
    spec = {
        "serviceAccountName": APP,
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "terminationGracePeriodSeconds": 5,  # the slot repeats what was not confirmed
        "tolerations": [{"key": POOL_LABEL, "operator": "Exists"}],
        "securityContext": restricted_pod(),
        "containers": [container],
        "volumes": [
            {"name": "config", "secret": {"secretName": pod_name(pipe), "defaultMode": 0o440}},
            {"name": "tmp", "emptyDir": {"sizeLimit": "256Mi"}},
        ],
    }
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": metadata(pipe, warehouse) | {"annotations": annotations},
        "spec": adapt_pod(deployment, spec),
    }


def pod_from(document: ReadOnlyDocument) -> DebeziumPod:
    meta, status = document["metadata"], document.get("status") or {}
    [container] = status.get("containerStatuses") or [{}]
    state = container.get("state") or {}
    ended = state.get("terminated") or (container.get("lastState") or {}).get("terminated")
    unscheduled = (c for c in status.get("conditions") or () if c["type"] == "PodScheduled")
    waiting: ReadOnlyDocument = state.get("waiting") or next(unscheduled, {})
    return DebeziumPod(
        stage=Stage(meta["annotations"][STAGE]),
        digest=meta["annotations"][DIGEST],
        created_at=parse_timestamp(meta["creationTimestamp"]),
        deleting="deletionTimestamp" in meta,
        evicted=status.get("phase") in ("Failed", "Succeeded"),
        running="running" in state,
        waiting=waiting.get("message") or waiting.get("reason") or "",
        error=last_error(ended) if ended else "",
        out_of_memory=is_out_of_memory(ended or {}),
    )


def is_out_of_memory(ended: ReadOnlyDocument) -> bool:
    return ended.get("reason") == "OOMKilled" or ended.get("exitCode") == HEAP_FULL_CODE


def last_error(ended: ReadOnlyDocument) -> str:
    """Returns the innermost cause. The pipe's ClickHouse password is not among its credentials."""
    text = ended.get("message") or f"{ended.get('reason')}, exit code {ended.get('exitCode')}"
    cause = re.sub(r"(?m)^\s+(at |\.\.\. ).*$", "", text).rpartition("Caused by: ")[2]
    return re.sub(r"password=\w+", "password=", " ".join(cause.split()))[:MAX_ERROR_CHARS]
