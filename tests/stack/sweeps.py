"""Passes and sweeps by the deployed collector, without waiting for days."""

from __future__ import annotations

import secrets
import ssl
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

import httpx2
from google.cloud.storage import Client
from google.oauth2.credentials import Credentials
from lightkube.resources.core_v1 import ConfigMap
from lightkube.types import PatchType

from clickhouse_byoc.clouds.aws.data_bucket import S3Bucket
from clickhouse_byoc.clouds.data_bucket import DataBucket
from clickhouse_byoc.clouds.gcp.data_bucket import GcsBucket
from clickhouse_byoc.collector.comparison import Kind, Rules
from clickhouse_byoc.collector.layout import layout_of
from clickhouse_byoc.collector.sorted_rows import scratch_folder, write_rows
from clickhouse_byoc.collector.sweep import fetch_rows
from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import COLLECT, FACTS, SYSTEM_NAMESPACE
from clickhouse_byoc.contract.objects import deployment_from, warehouse_from
from clickhouse_byoc.contract.server_cloud import ServerCloud
from clickhouse_byoc.contract.storage import Garbage, StorageReport, StorageStatus, recorded_storage
from clickhouse_byoc.local import object_age
from clickhouse_byoc.local.gcp.access.identity import OWNER
from clickhouse_byoc.local.pki import CA_FILE_VARIABLE
from tests.stack.azure_owner import open_container, with_soft_delete
from tests.stack.checkout import Checkout
from tests.stack.operating import WAREHOUSES, edit_warehouse
from tests.stack.sql import NAMESPACE, WAREHOUSE
from tests.waiting import wait_for

OBJECT_USER, WEEK_S = "roles/storage.objectUser", "604800"
LONG_AGO = Rules().longest_write + Rules().between_passes


def sweep_now(stack: Checkout, name: str = WAREHOUSE) -> StorageReport:
    """Deletes what two passes in a row find unreferenced, as if a week lay between them. The
    figures are those after the deletion, and `sweep` is None if there was nothing to delete.

    No upload of a server may hang from the first pass to the second: it would look a week old.
    """
    run_pass(stack, name)
    return sweep_findings(stack, name)


def sweep_findings(stack: Checkout, name: str = WAREHOUSE) -> StorageReport:
    """The second half of `sweep_now`, after a pass."""
    warehouse, before = read_storage(stack, name)
    with undoable_sweeps(stack, bucket_name(stack, warehouse)):
        backdate_findings(stack, warehouse)
        edit_warehouse(stack, name, garbage=Garbage.DELETE.value)
        try:
            after = run_pass(stack, name)
        finally:
            edit_warehouse(stack, name, garbage=warehouse.garbage.value)
    assert after.report and not after.report.kept_because, after.report
    sweep = after.last_sweep if after.last_sweep != before.last_sweep else None
    return replace(after.report, sweep=sweep)


def run_pass(stack: Checkout, name: str = WAREHOUSE) -> StorageStatus:
    """As `byoc warehouse storage --refresh` does. It waits while a replica joins."""
    time.sleep(1)  # a pass ignores objects from the second in which it starts
    request = secrets.token_hex(8)
    change = {"metadata": {"annotations": {COLLECT: request}}}
    stack.kube().patch(WAREHOUSES, name, change, namespace=NAMESPACE, patch_type=PatchType.MERGE)
    try:
        wait_for(
            lambda: read_storage(stack, name)[1].request == request, within_s=90, what="a pass"
        )
    except AssertionError as error:
        raise AssertionError(f"no pass ended: {read_storage(stack, name)[1]}") from error
    _, status = read_storage(stack, name)
    assert not status.problem, status.problem
    return status


def read_storage(stack: Checkout, name: str = WAREHOUSE) -> tuple[Warehouse, StorageStatus]:
    document = dict(stack.kube().get(WAREHOUSES, name, namespace=NAMESPACE))
    return warehouse_from(document), recorded_storage(document)


def backdate_findings(stack: Checkout, warehouse: Warehouse) -> None:
    """The unreferenced objects of the last pass were written, and found, long ago."""
    name, layout = bucket_name(stack, warehouse), layout_of(warehouse)
    bucket = open_bucket(stack, name)
    with scratch_folder() as folder:
        rows = list(fetch_rows(bucket, layout.findings, folder))
        keys = [key for key, kind, _ in rows if kind == Kind.UNREFERENCED]
        asked = {"bucket": name, "keys": keys, "seconds": LONG_AGO / timedelta(seconds=1)}
        url = storage_url(stack) + object_age.PATH
        trusted = ssl.create_default_context(cafile=stack.stack_env().get(CA_FILE_VARIABLE))
        httpx2.put(url, json=asked, timeout=60, verify=trusted).raise_for_status()
        older = (
            (key, kind, earlier(since) if kind == Kind.UNREFERENCED else since)
            for key, kind, since in rows
        )
        bucket.upload(layout.findings, write_rows(folder / "older", older))


def earlier(moment: str) -> str:
    return (datetime.fromisoformat(moment) - LONG_AGO).isoformat()


def bucket_name(stack: Checkout, warehouse: Warehouse) -> str:
    facts = stack.kube().get(ConfigMap, FACTS, namespace=SYSTEM_NAMESPACE).data or {}
    return deployment_from(facts, ServerCloud()).data_bucket_of(warehouse)


def open_bucket(stack: Checkout, name: str) -> DataBucket:
    """With the engineer's credentials."""
    if stack.cloud is Cloud.AWS:
        return S3Bucket(name=name, client=stack.aws("s3"))
    if stack.cloud is Cloud.AZURE:
        return open_container(stack, name)
    token = Credentials(stack.stack_env()["GOOGLE_OAUTH_ACCESS_TOKEN"])  # type: ignore[no-untyped-call]
    options = {"api_endpoint": storage_url(stack)}
    return GcsBucket(Client(project=None, credentials=token, client_options=options).bucket(name))


def undoable_sweeps(stack: Checkout, bucket: str) -> AbstractContextManager[None]:
    """What docs/storage.md asks for. Only the local stack on AWS has it already."""
    lacking = {Cloud.GCP: with_soft_delete_on_google_cloud, Cloud.AZURE: with_soft_delete}
    return lacking[stack.cloud](stack, bucket) if stack.cloud in lacking else nullcontext()


@contextmanager
def with_soft_delete_on_google_cloud(stack: Checkout, bucket: str) -> Iterator[None]:
    """Also with a role with which the project's owner can read objects."""
    env = stack.stack_env()
    path = f"{env['GOOGLE_STORAGE_CUSTOM_ENDPOINT']}b/{bucket}"
    login = {"Authorization": f"Bearer {env['GOOGLE_OAUTH_ACCESS_TOKEN']}"}
    with httpx2.Client(headers=login, timeout=30) as google:

        def configure(bindings: list[Any], kept_s: str) -> None:
            google.put(f"{path}/iam", json={"version": 3, "bindings": bindings}).raise_for_status()
            policy = {"softDeletePolicy": {"retentionDurationSeconds": kept_s}}
            google.patch(path, json=policy).raise_for_status()

        asked = {"optionsRequestedPolicyVersion": 3}
        bindings = google.get(f"{path}/iam", params=asked).raise_for_status().json()["bindings"]
        soft_delete = google.get(path).raise_for_status().json()["softDeletePolicy"]
        configure([*bindings, {"role": OBJECT_USER, "members": [OWNER]}], WEEK_S)
        try:
            yield
        finally:
            configure(bindings, soft_delete["retentionDurationSeconds"])


def storage_url(stack: Checkout) -> str:
    instance = stack.instance
    return {
        Cloud.AWS: instance.aws_url,
        Cloud.GCP: instance.gcp_storage_url,
        Cloud.AZURE: instance.azure_storage_url,
    }[stack.cloud]
