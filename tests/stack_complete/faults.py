"""Faults that make alerts fire. Each one lasts as long as its context."""

from __future__ import annotations

import json
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager, suppress

import psutil
import pytest
from clickhouse_connect.driver.exceptions import DatabaseError
from lightkube.resources.core_v1 import PersistentVolumeClaim, Pod
from lightkube.resources.rbac_authorization_v1 import RoleBinding
from lightkube.types import PatchType

from clickhouse_byoc.controller.kubernetes.client import PIPE, SERVICE, KubeClient
from clickhouse_byoc.operations.services.changes import (
    NewService,
    object_document,
    service_document,
)
from tests.stack.breaking import kill_servers, outages, processes_of, starve, uid_of
from tests.stack.checkout import Checkout
from tests.stack.operating import BACKUPS, edit_service
from tests.stack.sql import NAMESPACE, cell, connect, replica_addresses
from tests.waiting import wait_for

Fault = Callable[[Checkout], AbstractContextManager[None]]
PARTS = 110
OLD_BLOCKS = ("01HZZZZZZZ0000000000000001", "01HZZZZZZZ0000000000000002")
"""The compactor ignores blocks whose ID is from the last half hour."""


def pods_named(stack: Checkout, prefix: str) -> list[Pod]:
    pods = stack.kube().list(Pod, namespace="*")
    found = [pod for pod in pods if pod.metadata.name.startswith(prefix)]
    assert found, f"no pod is named {prefix}..."
    return found


def hanging(prefix: str) -> Fault:
    def fault(stack: Checkout) -> AbstractContextManager[None]:
        pods = pods_named(stack, prefix)
        return suspended([each for pod in pods for each in processes_of(uid_of(pod))])

    return fault


def hanging_server(stack: Checkout, name: str = "kubelet") -> AbstractContextManager[None]:
    record = json.loads((stack.state_dir / "run" / f"{name}.json").read_text())
    return suspended([psutil.Process(record["pid"])])


@contextmanager
def suspended(processes: list[psutil.Process]) -> Iterator[None]:
    for process in processes:
        with suppress(psutil.NoSuchProcess):
            process.suspend()
    try:
        yield
    finally:
        for process in processes:
            with suppress(psutil.NoSuchProcess):
                process.resume()


@contextmanager
def starved_replica(stack: Checkout) -> Iterator[None]:
    [pod] = pods_named(stack, "main-reports-")
    starve(stack, pod)
    try:
        yield
    finally:
        stack.kube().delete(Pod, pod.metadata.name, namespace=NAMESPACE)


@contextmanager
def unmerged_parts(stack: Checkout) -> Iterator[None]:
    """One replica writes parts until it rejects more, and the other one fetches none. Parts on the
    servers' own volumes are written quickly."""
    writer, other = (
        connect(stack, each, close_connections=True) for each in replica_addresses(stack, "primary")
    )
    writer.command(
        "CREATE TABLE queued (n UInt32) ORDER BY n SETTINGS storage_policy = 'default',"
        f" parts_to_throw_insert = {PARTS}, max_replicated_merges_in_queue = 0"
    )
    wait_for(lambda: cell(other, "EXISTS queued"), within_s=30, what="the table on both")
    other.command("SYSTEM STOP REPLICATION QUEUES queued")
    try:
        small = {"max_block_size": 1, "min_insert_block_size_rows": 1, "max_insert_threads": 1}
        small["insert_quorum"] = 0
        writer.command(f"INSERT INTO queued SELECT number FROM numbers({PARTS})", settings=small)
        with pytest.raises(DatabaseError, match="TOO_MANY_PARTS"):
            writer.command("INSERT INTO queued SELECT 1000000")
        yield
    finally:
        writer.command("DROP TABLE queued SYNC")


@contextmanager
def missing_certificate(stack: Checkout) -> Iterator[None]:
    """The service is stopped, so it needs no room and no replica waits for the Secret."""
    new = NewService(name="no-certificate", warehouse="main", tls={"secret": "missing"})
    document = service_document(new, "secondary", NAMESPACE)
    kube = KubeClient(stack.kube())
    kube.create({**document, "spec": {**document["spec"], "desired": "Stopped"}})
    try:
        yield
    finally:
        kube.delete(SERVICE, NAMESPACE, new.name)


@contextmanager
def refused_backup(stack: Checkout) -> Iterator[None]:
    s3, bucket = stack.aws("s3"), stack.outputs()["buckets"]["backup"]
    policy = s3.get_bucket_policy(Bucket=bucket)["Policy"]
    document = json.loads(policy)
    document["Statement"].append(
        {
            "Effect": "Deny",
            "Principal": "*",
            "Action": "s3:PutObject",
            "Resource": f"arn:aws:s3:::{bucket}/*",
        }
    )
    s3.put_bucket_policy(Bucket=bucket, Policy=json.dumps(document))
    try:
        stack.byoc("backup", "create", "main", "--name", "refused", "--no-wait").ok()
        # A backup that began after the long queue would wait for its rows.
        wait_for(lambda: has_begun(stack, "refused"), within_s=60, what="the backup")
        yield
    finally:
        s3.put_bucket_policy(Bucket=bucket, Policy=policy)
        stack.byoc("backup", "delete", "refused", "--yes").ok()


@contextmanager
def broken_pipes(stack: Checkout) -> Iterator[None]:
    """Over one bad file: a pipe that fails, one that goes on, and one that loses its bucket."""
    s3, env = stack.aws("s3"), stack.stack_env()
    s3.create_bucket(Bucket="broken")
    s3.create_bucket(Bucket="absent")
    s3.put_object(Bucket="broken", Key="1.json", Body="no JSON")
    pipes = {
        "once": ("broken",),
        "going": ("broken", "--continuous"),
        "lost": ("absent", "--continuous"),
    }
    secret = {"BYOC_PIPE_SECRET_ACCESS_KEY": env["AWS_SECRET_ACCESS_KEY"]}
    for name, (bucket, *more) in pipes.items():
        words = f"byoc pipe create bucket {name} --service primary --table piped --column id:UInt8"
        source = f"--url {env['AWS_ENDPOINT_URL']}/{bucket}/* --no-wait --access-key-id"
        arguments = (*words.split(), *source.split(), env["AWS_ACCESS_KEY_ID"], *more)
        stack.run(*arguments, env=env | secret).ok()
    s3.delete_bucket(Bucket="absent")
    try:
        yield
    finally:
        for name in pipes:
            stack.byoc("pipe", "delete", name, "--yes").ok()
        stack.byoc("sql", "primary", "DROP TABLE IF EXISTS piped").ok()
        s3.delete_object(Bucket="broken", Key="1.json")
        s3.delete_bucket(Bucket="broken")


@contextmanager
def abandoned_slot(stack: Checkout) -> Iterator[None]:
    """A stopped pipe. The size of its slot is made up, and stays while it cannot be measured."""
    tables = [{"sourceTable": "t", "targetTable": "t"}]
    source = {"host": "db", "database": "shop", "disableTls": True, "tableMappings": tables}
    spec = {"service": "primary", "desired": "Stopped", "source": {"postgres": source}}
    kube = KubeClient(stack.kube())
    kube.create(object_document("Pipe", "abandoned", NAMESPACE, spec))
    try:
        wait_for(
            lambda: (kube.find(PIPE, NAMESPACE, "abandoned") or {}).get("status"),
            within_s=30,
            what="the pipe is stopped",
        )
        kube.patch_status(PIPE, NAMESPACE, "abandoned", {"slotBytes": 11 << 30})
        yield
    finally:
        stack.byoc("pipe", "delete", "abandoned", "--yes").ok()


def has_begun(stack: Checkout, backup: str) -> bool:
    found = stack.kube().get(BACKUPS, backup, namespace=NAMESPACE)
    return bool((found.get("status") or {}).get("attempt"))


@contextmanager
def refused_writes(stack: Checkout) -> Iterator[None]:
    def insert() -> None:
        with suppress(DatabaseError):
            writer.command("INSERT INTO refused SELECT rand()")

    writer = connect(stack, replica_addresses(stack, "primary")[0], close_connections=True)
    writer.command("CREATE TABLE refused (n UInt32) ORDER BY n")
    outages(stack, {"s3": {"status": 403, "code": "AccessDenied"}})
    try:
        with repeated(insert):
            yield
    finally:
        outages(stack, {})


@contextmanager
def repeated(action: Callable[[], None]) -> Iterator[None]:
    stopping = threading.Event()

    def repeat() -> None:
        while not stopping.wait(0.5):
            action()

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(repeat)
        try:
            yield
        finally:
            stopping.set()
        running.result()


@contextmanager
def without_permissions(stack: Checkout, program: str = "state-exporter") -> Iterator[None]:
    def bind(subjects: list[dict]) -> None:
        kube.patch(
            RoleBinding,
            program,
            {"subjects": subjects},
            namespace=NAMESPACE,
            patch_type=PatchType.MERGE,
        )

    kube = stack.kube()
    before = kube.get(RoleBinding, program, namespace=NAMESPACE).to_dict()["subjects"]
    bind([])
    try:
        yield
    finally:
        bind(before)


@contextmanager
def refused_controller(stack: Checkout) -> Iterator[None]:
    """Each change of a service starts a pass."""
    with (
        without_permissions(stack, "controller"),
        repeated(lambda: edit_service(stack, "primary", displayName=uuid.uuid4().hex)),
    ):
        yield


@contextmanager
def unknown_storage_class(stack: Checkout) -> Iterator[None]:
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "resources": {"requests": {"storage": "1Gi"}},
        "storageClassName": "unknown",
    }
    claim = PersistentVolumeClaim.from_dict({"metadata": {"name": "waiting"}, "spec": spec})
    stack.kube().create(claim, namespace=NAMESPACE)
    try:
        yield
    finally:
        stack.kube().delete(PersistentVolumeClaim, "waiting", namespace=NAMESPACE)


@contextmanager
def overlapping_blocks(stack: Checkout) -> Iterator[None]:
    """The compactor looks at the bucket when it starts."""
    s3, bucket = stack.aws("s3"), stack.outputs()["buckets"]["monitoring"]
    end_ms = int(time.time()) * 1000
    for block in OLD_BLOCKS:
        meta = {
            "version": 1,
            "ulid": block,
            "minTime": end_ms - 60_000,
            "maxTime": end_ms,
            "compaction": {"level": 1, "sources": [block]},
            "thanos": {"labels": {"prometheus_replica": "twice"}, "source": "sidecar"},
        }
        s3.put_object(Bucket=bucket, Key=f"{block}/meta.json", Body=json.dumps(meta))
    [compactor] = pods_named(stack, "thanos-compactor-")
    kill_servers(uid_of(compactor))
    try:
        yield
    finally:
        for block in OLD_BLOCKS:
            s3.delete_object(Bucket=bucket, Key=f"{block}/meta.json")
        # A halted compactor stays halted, and does not exit on SIGTERM.
        stack.kube().delete(
            Pod, compactor.metadata.name, namespace=compactor.metadata.namespace, grace_period=1
        )
