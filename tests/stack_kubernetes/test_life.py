"""From the commands of docs/kubernetes.md to `byoc destroy`, on one node of 4 CPUs and 16 GiB.

SeaweedFS runs in the cluster, so it is also the stranger's workload. The tests run in this order.
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Iterator
from pathlib import Path

import httpx2
import pytest
from lightkube.resources.core_v1 import Pod

from clickhouse_byoc.clouds.kubernetes.bucket_access import BucketAccess
from clickhouse_byoc.contract.ports import SIGNER_PORT
from clickhouse_byoc.infra.kubernetes.buckets import ENDPOINT_VARIABLE
from clickhouse_byoc.local import existing_cluster
from clickhouse_byoc.local.control_plane import ORGANIZATION
from clickhouse_byoc.operations.deployments.environment import PATH_PREFIX
from clickhouse_byoc.server.administration import add_stack
from clickhouse_byoc.server.database.database import Database
from tests.infra.images.registry_server import registry
from tests.outages.incident import Incident
from tests.stack.api_client import api_client, wait_for_service
from tests.stack.checkout import Checkout
from tests.stack.deployed import processes_below
from tests.stack.load import drop_table, every_row_is_there_once, steady_load
from tests.stack.operating import settle
from tests.stack.sql import cell, connect, replica_addresses
from tests.stack_kubernetes import reader
from tests.stack_kubernetes.owner import (
    all_objects,
    checkout_with_genuine_provider,
    kubectl,
    restart_store,
)
from tests.waiting import wait_for

OLD_KEYS, NEW_KEYS = ((secrets.token_hex(10), secrets.token_hex(20)) for _ in range(2))
BEFORE: dict = {}
NEED_GENUINE_NODES = {
    *("images", "dns", "pod-identity", "inbound-policy", "outbound-policy", "host-name"),
    *("renewal", "notification", "upgrade", "seeding-upgrade"),  # or other settings
}


@pytest.fixture(scope="module")
def local(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Checkout]:
    local = checkout_with_genuine_provider(tmp_path_factory.mktemp("byoc") / "clone")
    try:
        local.byoc("local", "up", "--cloud", "kubernetes").ok()
        accept_keys(local, OLD_KEYS, NEW_KEYS)
        yield local
    finally:
        local.run("make", "down").ok()
    assert not local.state_dir.exists()
    assert processes_below(local.folder) == []


@pytest.fixture(scope="module")
def stack(local: Checkout, tmp_path_factory: pytest.TempPathFactory) -> Checkout:
    folder = tmp_path_factory.mktemp("reader")
    shell = reader.open_shell(local, folder)
    stack = reader.create_project(shell, local, OLD_KEYS)
    with registry(folder) as address:
        reader.push_image(shell, stack, address)
    refuse_to_take_over(stack)
    refuse_an_open_keeper(stack)
    BEFORE.update(all_objects(stack))
    assert reader.deploy(shell).split()[-1] == "42"
    return stack


def byoc(stack: Checkout, *words: str):
    return stack.run("byoc", *words, env=stack.stack_env())


def name_keys(stack: Checkout, keys: tuple[str, str]) -> None:
    patch = json.dumps({"stringData": existing_cluster.keys_secret(keys)["stringData"]})
    kubectl(stack, "-n=default", "patch", "secret", "bucket-keys", "--patch", patch)


def accept_keys(stack: Checkout, *pairs: tuple[str, str]) -> None:
    existing_cluster.apply(stack.instance, existing_cluster.accepted_keys(*pairs))
    restart_store(stack)


def refuse_to_take_over(stack: Checkout) -> None:
    """Plain Pulumi runs none of the checks of `byoc up`."""
    kubectl(stack, "create", "namespace", "clickhouse")
    assert "namespaces/clickhouse" in byoc(stack, "preflight", "--json").out
    refused = stack.pulumi("up", "--yes", "--skip-preview")
    assert refused.code
    assert "the cluster already has namespaces/clickhouse" in refused.out + refused.err
    assert "byoc" not in kubectl(stack, "get", "namespaces,crds", "--show-labels")
    kubectl(stack, "delete", "namespace", "clickhouse")


def refuse_an_open_keeper(stack: Checkout) -> None:
    """The process kubelet enforces no network policies."""
    key = ("config", "set", "--path", "byoc:cluster.acceptOpenKeeper")
    stack.pulumi(*key, "false").ok()
    refused = stack.pulumi("up", "--yes", "--skip-preview")
    assert refused.code
    assert "no plugin that is known to enforce them" in refused.out + refused.err
    assert "byoc" not in kubectl(stack, "get", "namespaces,crds", "--show-labels")
    stack.pulumi(*key, "true").ok()


def objects_in(stack: Checkout, bucket: str) -> list[str]:
    client = BucketAccess(
        endpoint=stack.stack_env()[ENDPOINT_VARIABLE],
        region="us-east-1",
        key_id=NEW_KEYS[0],
        key=NEW_KEYS[1],
        authority=(stack.state_dir / "pki" / "store-ca.crt").read_text(),
    ).client()
    return [each["Key"] for each in client.list_objects_v2(Bucket=bucket).get("Contents", ())]


def test_no_cloud_runs_and_the_status_keeps_the_limits(local: Checkout, stack: Checkout) -> None:
    parts = json.loads(byoc(local, "local", "status", "--json").ok().out)
    assert not [each["part"] for each in parts if each["kind"] == "emulator"]
    limits = " ".join(json.loads(byoc(stack, "status", "--json").ok().out)["limits"])
    for limit in (
        "This is a trial",
        "loss of a zone",
        "cannot grow",
        "whether the cluster enforces",
    ):
        assert limit in limits
    assert byoc(stack, "preflight").ok()
    assert "no drift" in byoc(stack, "drift").ok().out
    refused = byoc(stack, "upgrade-plan")
    assert (refused.code, len(refused.err.splitlines())) == (2, 1)


def test_the_state_has_no_credentials(stack: Checkout) -> None:
    plain = stack.pulumi("stack", "export").ok().out
    assert not any(text in plain for text in (*OLD_KEYS, "client-key-data"))
    assert "client-key-data" not in stack.pulumi("stack", "export", "--show-secrets").ok().out


def test_a_second_stack_cannot_have_the_cluster(stack: Checkout) -> None:
    file = stack.folder / "Pulumi.second.yaml"
    file.write_text((stack.folder / f"Pulumi.{stack.stack_name}.yaml").read_text())
    stack.pulumi("stack", "init", "second", "--no-select").ok()
    refused = stack.pulumi("preview", "--stack", "second")
    assert "already has the deployment acme of another stack" in refused.out + refused.err
    stack.pulumi("stack", "rm", "second", "--yes").ok()
    file.unlink(missing_ok=True)
    stack.pulumi("stack", "select", stack.stack_name).ok()


def test_a_control_plane_manages_its_services(stack: Checkout, tmp_path: Path) -> None:
    variables = tmp_path / "environment.json"
    variables.write_text(json.dumps(stack.env | {PATH_PREFIX: stack.env["PATH"]}))
    add_stack(
        Database(f"sqlite:///{stack.state_dir / 'control-plane' / 'server.db'}"),
        organization=ORGANIZATION,
        project=stack.folder,
        stack=stack.stack_name,
        environment_file=variables,
    )
    api = api_client(stack.instance, timeout_s=60)
    path, primary = wait_for_service(api, "primary")
    assert (primary["provider"], primary["state"]) == ("kubernetes", "running")
    place = {name: primary[name] for name in ("provider", "region", "dataWarehouseId")}
    wanted = {"name": "extra", "numReplicas": 1, "minReplicaMemoryGb": 8, "maxReplicaMemoryGb": 8}
    created = api.post(path.rpartition("/")[0], json=place | wanted | {"ipAccessList": []})
    assert created.is_success, created.text
    extra, _ = wait_for_service(api, "extra")

    def reach(state: str) -> None:
        wait_for(
            lambda: api.get(extra).json()["result"]["state"] == state, within_s=300, what=state
        )

    reach("running")
    api.patch(f"{extra}/state", json={"command": "stop"}).raise_for_status()
    reach("stopped")
    api.delete(extra).raise_for_status()
    wait_for(lambda: api.get(extra).status_code == 404, within_s=300, what="its deletion")


def test_keys_rotate_and_the_store_restarts_under_load(stack: Checkout) -> None:
    def servers() -> list[Pod]:
        labels = {"app.kubernetes.io/name": "clickhouse-server"}
        return list(stack.kube().list(Pod, namespace="clickhouse", labels=labels))

    def starts() -> set:
        return {
            (p.metadata.uid, c.restartCount) for p in servers() for c in p.status.containerStatuses
        }

    def refusals() -> set[bool]:
        pages = (httpx2.get(f"http://{pod.status.podIP}:{SIGNER_PORT}").text for pod in servers())
        return {"byoc_bucket_keys_refused 0.0" not in page for page in pages}

    before = starts()
    with steady_load(stack, "rotation") as load:
        name_keys(stack, (NEW_KEYS[0], "mistyped"))
        assert "The store refuses the keys" in byoc(stack, "up", "--yes").err
        stack.pulumi("up", "--yes", "--skip-preview").ok()
        wait_for(lambda: refusals() == {True}, within_s=120, what="the refusal of the wrong key")
        name_keys(stack, NEW_KEYS)
        byoc(stack, "up", "--yes").ok()
        wait_for(lambda: refusals() == {False}, within_s=120, what="the new keys")
        accept_keys(stack, NEW_KEYS)
        rows = load.rows
        wait_for(lambda: load.rows > rows + 2000, within_s=240, what="inserts with the new keys")
        every_row_is_there_once(stack, load)
    assert load.failures == []
    assert starts() == before
    drop_table(stack)


def test_sql_cannot_reach_the_keys(stack: Checkout) -> None:
    client = connect(stack, replica_addresses(stack, "primary")[0])
    client.command("SYSTEM FLUSH LOGS")
    for table in ("disks", "server_settings", "named_collections", "text_log", "query_log"):
        rows = client.raw_query(f"SELECT * FROM system.{table}", fmt="TSV")
        assert not any(key.encode() in rows for key in (OLD_KEYS[1], NEW_KEYS[1])), table
    assert cell(client, "SELECT count() FROM system.disks WHERE name = 'objects'") == 1


def test_verify_passes(stack: Checkout) -> None:
    authority = str(stack.state_dir / "pki" / "ca.crt")
    report = json.loads(byoc(stack, "verify", "--yes", "--json", "--ca-file", authority).ok().out)
    assert {each["check"] for each in report["checks"] if each["status"] != "ok"} <= {
        *NEED_GENUINE_NODES,
        *("keeper-secrets", "mysql", "refreshable-view"),  # they need the official programs
    }


@pytest.mark.parametrize("names", ["statefulsets-deleted+credentials-deleted", "zone-lost"])
def test_the_service_heals_and_loses_no_row_in_silence(stack: Checkout, names: str) -> None:
    outcome = Incident(stack=stack, names=names.split("+"), lasts_s=10).play()
    assert not outcome.problems, outcome


def test_the_collector_and_thanos_reach_their_buckets(stack: Checkout) -> None:
    settle(stack, "primary", "reports")
    byoc(stack, "warehouse", "storage", "main", "--refresh").ok()
    assert [key for key in objects_in(stack, "local-data") if "/collector/" in key]
    stack.pulumi("config", "set", "--path", "byoc:monitoring.longTerm", "true").ok()
    byoc(stack, "up", "--yes").ok()
    # It is ready once it has listed the bucket.
    kubectl(stack, "-n=byoc-monitoring", "rollout", "status", "sts/thanos-store", "--timeout=600s")


def test_destroy_leaves_the_cluster_as_it_was_found(stack: Checkout) -> None:
    byoc(stack, "backup", "create", "main").ok()
    name_keys(stack, OLD_KEYS)
    byoc(stack, "destroy", "--yes", "--delete-data", stack.stack_name).ok()

    def differences() -> set:
        after = all_objects(stack)
        changed = {key for key in {*BEFORE, *after} if BEFORE.get(key) != after.get(key)}
        return changed - ({("Secret", "default", "bucket-keys")} & set(after))  # rotated above

    # The test itself has restarted the store with other keys.
    by_owner = {"Pod", "Endpoints", "EndpointSlice", "Secret"}
    wait_for(
        lambda: all(kind in by_owner and space == "storage" for kind, space, _ in differences()),
        within_s=60,
        what="the cluster as it was",
    )
    assert objects_in(stack, "local-backups")
