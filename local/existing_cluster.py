"""The local cluster as someone else's: one small node, a storage class, and SeaweedFS in a pod."""

from __future__ import annotations

import json
import secrets
import subprocess
import time
from collections.abc import Callable, Mapping
from typing import Any

from clickhouse_byoc.components.kubernetes.images import Pinned
from clickhouse_byoc.infra.environment import LOCAL_CLUSTER
from clickhouse_byoc.infra.kubernetes.buckets import ENDPOINT_VARIABLE
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.instance import Instance, Nodes, write_atomically
from clickhouse_byoc.local.pki import Authority, write_pair

STORE_IMAGE = Pinned(repository="chrislusf/seaweedfs", tag="4.18")
NAMESPACE, NAME, KEYS_SECRET, PORT = "storage", "seaweedfs", "bucket-keys", 8333
BUCKETS = ("local-data", "local-backups", "local-metrics")
"""These names are also in Pulumi.local-kubernetes.yaml."""
NODE = {"name": "node-0", "cpu": "4", "memory": "16Gi"}
START_TIMEOUT_S = 180
Document = dict[str, Any]


def store_address(instance: Instance) -> str:
    return instance.service_cidr.partition("/")[0].removesuffix(".0") + ".20"


def cluster_access(instance: Instance, _env: Mapping[str, str]) -> dict[str, str]:
    """Only the Services of the process kubelet have addresses on this machine."""
    store = {ENDPOINT_VARIABLE: f"https://{store_address(instance)}:{PORT}"}
    return {LOCAL_CLUSTER: "true"} | (store if instance.nodes is Nodes.PROCESS else {})


def prepare_files(instance: Instance) -> None:
    if not instance.nodes_file.exists():
        write_atomically(instance.nodes_file, json.dumps([NODE]))
    if not (instance.pki_dir / "store-ca.crt").exists():
        authority = Authority.create("byoc-local-store-ca")
        names = [f"{NAME}.{NAMESPACE}.svc", store_address(instance)]
        write_pair(instance.pki_dir, "store", *authority.issue_server(NAME, names))
        write_atomically(instance.pki_dir / "store-ca.crt", authority.certificate_pem)


def provide(instance: Instance, say: Callable[[str], None]) -> None:
    """Creates what the owner of a cluster would have. Keys that exist already are kept."""
    apply(instance, *base_objects(instance))
    if not kubectl(instance, "get", "secret", KEYS_SECRET, "--ignore-not-found"):
        keys = (secrets.token_hex(10), secrets.token_urlsafe(30))
        apply(instance, accepted_keys(keys), keys_secret(keys))
    apply(instance, *store_objects(instance))
    kubectl(instance, "rollout", "status", f"deployment/{NAME}", f"--timeout={START_TIMEOUT_S}s")
    create_buckets(instance)
    say(f"{NAME}: {', '.join(BUCKETS)}")


def create_buckets(instance: Instance) -> None:
    """The shell's exit code does not tell whether its commands worked."""
    address = kubectl(instance, "get", "pods", "-o=jsonpath={.items[0].status.podIP}")
    shell = ("exec", "-i", f"deployment/{NAME}", "--", "weed", "shell", f"-master={address}:9333")
    ends_s, said = time.monotonic() + START_TIMEOUT_S, ""
    while time.monotonic() < ends_s:
        listed = kubectl(instance, *shell, text="s3.bucket.list\n")
        commands = [f"s3.bucket.create -name {name}" for name in BUCKETS if name not in listed]
        commands += [f"s3.bucket.versioning -name {name} -enable" for name in BUCKETS]
        said = kubectl(instance, *shell, text="\n".join([*commands, ""]))
        if said.count("versioning set to Enabled") == len(BUCKETS):
            return
        time.sleep(1)
    raise LocalError(f"SeaweedFS creates no buckets: {said}", "Run `byoc local up` again.")


def kubectl(instance: Instance, *words: str, text: str = "") -> str:
    common = (f"--kubeconfig={instance.admin_kubeconfig}", f"--namespace={NAMESPACE}")
    cache = f"--cache-dir={instance.state_dir / 'kubectl'}"
    argv = [str(instance.bin_dir / "kubectl"), *common, cache, *words]
    done = subprocess.run(argv, input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        raise LocalError(
            f"`kubectl {' '.join(words)}` failed: {done.stderr.strip()}",
            "See `byoc local status`, and run `byoc local up` again.",
        )
    return done.stdout


def apply(instance: Instance, *documents: Document) -> None:
    listed = {"apiVersion": "v1", "kind": "List", "items": documents}
    kubectl(instance, "apply", "--server-side", "--filename=-", text=json.dumps(listed))


def core(kind: str, name: str, **content: Any) -> Document:
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **content}


def base_objects(instance: Instance) -> list[Document]:
    """The storage class is like that of kind and k3s, but it is not the default."""
    storage_class = core(
        "StorageClass",
        "standard",
        provisioner="rancher.io/local-path",
        volumeBindingMode="WaitForFirstConsumer",
    )
    pair = {name: (instance.pki_dir / name).read_text() for name in ("store.crt", "store.key")}
    return [
        core("Namespace", NAMESPACE),
        storage_class | {"apiVersion": "storage.k8s.io/v1"},
        core("Secret", "certificate", stringData=pair),
    ]


def keys_secret(keys: tuple[str, str]) -> Document:
    texts = {"access_key_id": keys[0], "secret_access_key": keys[1]}
    return core("Secret", KEYS_SECRET, stringData=texts)


def accepted_keys(*pairs: tuple[str, str]) -> Document:
    """The configuration of the store, which reads it when it starts."""
    credentials = [{"accessKey": key_id, "secretKey": key} for key_id, key in pairs]
    actions = [f"{action}:{name}" for name in BUCKETS for action in ("Read", "Write", "List")]
    identity = {"name": "byoc", "credentials": credentials, "actions": actions}
    return core(
        "Secret", "identities", stringData={"s3.json": json.dumps({"identities": [identity]})}
    )


def store_objects(instance: Instance) -> list[Document]:
    labels = {"app": NAME}
    container = {
        "name": NAME,
        "image": STORE_IMAGE.reference,
        "args": [
            *("server", "-dir=/data", "-ip=$(POD_IP)", "-master.telemetry=false"),
            *("-master.volumeSizeLimitMB=256", "-volume.max=0", "-volume.preStopSeconds=0"),
            *("-s3", f"-s3.port={PORT}", "-s3.port.iceberg=0", "-s3.config=/etc/store/s3.json"),
            *("-s3.cert.file=/etc/store/store.crt", "-s3.key.file=/etc/store/store.key"),
        ],
        "env": [{"name": "POD_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}}],
        "readinessProbe": {"tcpSocket": {"port": PORT}, "periodSeconds": 1},
        "volumeMounts": [
            {"name": "data", "mountPath": "/data"},
            {"name": "config", "mountPath": "/etc/store"},
        ],
    }
    sources = [{"secret": {"name": name}} for name in ("identities", "certificate")]
    pod = {
        "containers": [container],
        "volumes": [
            {"name": "data", "persistentVolumeClaim": {"claimName": NAME}},
            {"name": "config", "projected": {"sources": sources}},
        ],
    }
    claim = {
        "storageClassName": "standard",
        "accessModes": ["ReadWriteOnce"],
        "resources": {"requests": {"storage": "10Gi"}},
    }
    deployment = {
        "strategy": {"type": "Recreate"},
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    service = {"clusterIP": store_address(instance), "selector": labels, "ports": [{"port": PORT}]}
    return [
        core("PersistentVolumeClaim", NAME, spec=claim),
        core("Deployment", NAME, spec=deployment) | {"apiVersion": "apps/v1"},
        core("Service", NAME, spec=service),
    ]
