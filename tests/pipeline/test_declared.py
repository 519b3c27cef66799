"""Code governs warehouses, services and pipes, with the genuine provider and its stand-in."""

import json
import os
import random
import subprocess
import sys
import threading
from contextlib import suppress
from pathlib import Path

import pytest
import yaml

from clickhouse_byoc.contract.declared.record import DECLARED, find_drift, values_of
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations import declared
from clickhouse_byoc.operations.cluster import PIPE, SECRET, SERVICE, WAREHOUSE
from clickhouse_byoc.operations.kubeconfig import cluster_from_text
from clickhouse_byoc.operations.services.changes import object_document
from tests.pipeline.provider_project import HEAD, project

__all__ = ["project"]

NAMESPACE = "clickhouse"
PROGRAM = """
    import json
    from clickhouse_byoc.components.kubernetes.names import Namespace
    from clickhouse_byoc.components.kubernetes.platform import custom_resources, foundation
    from clickhouse_byoc.components.kubernetes.workload import Children
    from clickhouse_byoc.contract.crds import PIPE, SERVICE, WAREHOUSE
    from clickhouse_byoc.infra import warehouses
    from clickhouse_byoc.infra.config.warehouses import WarehouseConfig
    from tests.components.kubernetes.baseline import DEPLOYMENT

    def create_as_released(name, kind, metadata, spec, _, opts, with_outputs=None):
        if kind != "Pipe":
            opts = opts.merge(pulumi.ResourceOptions(ignore_changes=["spec"]))
        return warehouses.create_object(name, kind, metadata, spec, opts)

    if os.environ.get("RELEASED"):
        warehouses.create_declared = create_as_released
    children = Children(prefix="platform", parent=parent)
    needed = [
        foundation.create_namespace(children, DEPLOYMENT, Namespace.CLICKHOUSE),
        *custom_resources.create_custom_resources(children, DEPLOYMENT, (WAREHOUSE, SERVICE, PIPE)),
    ]
    code = map(WarehouseConfig.model_validate, json.loads(os.environ["CODE"]))
    warehouses.create_warehouses(tuple(code), needed, pulumi.ResourceOptions(provider=kube))
    if password := os.environ.get("PIPE_PASSWORD"):  # as the library's Pipe does
        from clickhouse_byoc.infra.library.pipes import create_secret

        opts = pulumi.ResourceOptions(provider=kube, depends_on=needed)
        spec = json.loads(os.environ["PIPE"]) | {"service": "primary"}
        spec["credentialsSecret"] = create_secret("topic", "topic", {"password": password}, opts)
        if hidden := os.environ.get("HIDDEN"):
            spec["displayName"] = pulumi.Output.secret(hidden)
        warehouses.create_pipe("topic", "topic", spec, opts)
"""


def settle_services(cluster, stop):
    """Stands in for the controller."""
    while not stop.wait(0.3):
        with suppress(OperationError):
            for each in cluster.list(SERVICE, NAMESPACE):
                seen = {"observedGeneration": each["metadata"]["generation"]}
                if each.get("status", {}).items() >= seen.items():
                    continue
                condition = {"type": "Settled", "status": "True", "reason": "Faked", "message": ""}
                condition |= {"lastTransitionTime": "2026-01-01T00:00:00Z", **seen}
                cluster.connection.requests.patch(
                    f"/apis/{SERVICE.api_version}/namespaces/{NAMESPACE}/services/"
                    f"{each['metadata']['name']}/status",
                    json={"status": {"conditions": [condition], **seen}},
                    headers={"Content-Type": "application/merge-patch+json"},
                )


@pytest.fixture
def cluster(project, kube_api):
    found, stop = cluster_from_text(kube_api.kubeconfig.read_text(), "test"), threading.Event()
    threading.Thread(target=settle_services, args=(found, stop), daemon=True).start()
    project.write(HEAD + PROGRAM)
    project.env["IDENTIFIER"] = "first"
    yield found
    project.run("destroy", "--yes", "--skip-preview").check()
    stop.set()


def declare(project, warehouse=None, **service):
    services = [{"name": "primary", "role": "primary", **service}]
    project.env["CODE"] = json.dumps([{"name": "main", **(warehouse or {}), "services": services}])


def live(cluster):
    return values_of(cluster.get(SERVICE, "primary", NAMESPACE))


def change(cluster, **spec):
    cluster.patch(SERVICE, "primary", NAMESPACE, {"spec": spec})


def reapply(cluster):
    plans = declared.plan_reapplication(declared.read_objects(cluster, NAMESPACE))
    for plan in plans:
        declared.carry_out(cluster, plan)
    return [str(each) for plan in plans for each in plan.changes]


def test_an_edit_is_applied_from_the_live_value_and_other_changes_stay(project, cluster):
    declare(project, replicas=2, memoryGib=8, idle={"timeoutMinutes": 20})
    project.up().check()
    change(cluster, replicas=3, memory={"minGib": 16, "maxGib": 16}, idle={"timeoutMinutes": 25})
    project.up("--expect-no-changes").check()

    edits = {"idle": {"timeoutMinutes": 30}, "allowedCidrs": ["11.22.33.0/24"]}
    declare(project, {"backup": {"keepDays": 2}}, replicas=2, memoryGib=8, **edits)
    plan = project.preview("--save-plan=plan.json").check()
    assert "service primary: idle.timeoutMinutes: 25 -> 30" in plan
    assert 'service primary: allowedCidrs: [] -> ["11.22.33.0/24"]' in plan
    assert "warehouse main: backup.keepDays: 7 -> 2" in plan
    assert live(cluster)["allowedCidrs"] == []
    change(cluster, replicas=4)
    project.run(
        "up", "--yes", "--skip-preview", "--plan=plan.json", PULUMI_EXPERIMENTAL="1"
    ).check()
    now = live(cluster)
    assert (now["replicas"], now["memoryGib"], now["idle.timeoutMinutes"]) == (4, 16, 30)
    assert now["allowedCidrs"] == ["11.22.33.0/24"]

    declare(project, {"disk": "volume"}, replicas=2, memoryGib=8, **edits)
    project.preview().failed("disk", "fixed at creation")
    declare(project, {"backup": {"keepDays": 2}}, replicas=2, memoryGib=8)
    project.up("--refresh").check()
    assert live(cluster) == now | {"allowedCidrs": [], "idle.timeoutMinutes": 15}
    assert reapply(cluster) == ["replicas: 4 -> 2", "memoryGib: 16 -> 8", "maxMemoryGib: 16 -> 8"]
    project.up("--expect-no-changes").check()


def test_the_upgrade_names_ignored_edits_and_changes_nothing(project, cluster):
    declare(project, replicas=2)
    project.init()
    project.run("up", "--yes", "--skip-preview", RELEASED="1").check()
    before = cluster.get(SERVICE, "primary", NAMESPACE)
    declare(project, replicas=4)
    assert "replicas is 2, not 4" in project.up().check()
    after = cluster.get(SERVICE, "primary", NAMESPACE)
    assert after["metadata"]["generation"] == before["metadata"]["generation"]
    declare(project, replicas=4, mysql=True)
    project.up().check()
    assert (live(cluster)["replicas"], live(cluster)["mysql"]) == (2, True)
    assert reapply(cluster) == ["replicas: 2 -> 4"]


def test_an_exported_warehouse_is_adopted_without_a_change(project, cluster):
    project.env["CODE"] = "[]"
    project.up().check()
    service = {"warehouse": "main", "role": "primary", "memory": {"minGib": 8, "maxGib": 16}}
    service |= {"allowlist": [{"cidr": "10.0.0.0/8", "description": "office"}]}
    warehouse = {"version": "26.8", "backup": {"periodHours": 12}, "systemTables": "granted"}
    before = [
        cluster.create(WAREHOUSE, object_document("Warehouse", "main", NAMESPACE, warehouse)),
        cluster.create(SERVICE, object_document("Service", "primary", NAMESPACE, service)),
    ]
    section = yaml.safe_load(yaml.safe_dump(declared.export_section(before)))
    project.env["CODE"] = json.dumps([section | {"disk": "volume"}])
    project.preview().failed("exists already, and its disk is fixed")
    project.env["CODE"] = json.dumps([section])
    assert "differs" not in project.run("up", "--yes").check()
    for old, new in zip(before, declared.read_objects(cluster, NAMESPACE), strict=True):
        assert (new["spec"], new["metadata"]["uid"]) == (old["spec"], old["metadata"]["uid"])
        assert DECLARED in new["metadata"]["annotations"]
        assert find_drift(new) == []
    project.up("--expect-no-changes").check()
    section["services"][0]["replicas"] = 5
    project.env["CODE"] = json.dumps([section])
    project.up().check()
    assert cluster.get(SERVICE, "primary", NAMESPACE)["spec"] == before[1]["spec"] | {"replicas": 5}


KAFKA = {"brokers": ["a:9092"], "topics": ["orders"]}
TABLE = {"table": "orders", "columns": [{"name": "id", "type": "UInt64"}]}
TOPIC = {"source": {"kafka": KAFKA}, "destination": TABLE, "desired": "Running"}


def pipe_spec(cluster, name="topic"):
    return cluster.get(PIPE, name, NAMESPACE)["spec"]


def test_pipes_and_users_follow_edits_and_a_pause_stays(project, cluster):
    pipe, users = {"name": "topic", **TOPIC}, [{"name": "a.b"}, {"name": "old"}]
    declare(project, {"users": users}, pipes=[pipe])
    project.up().check()
    cluster.patch(PIPE, "topic", NAMESPACE, {"spec": {"desired": "Stopped"}})

    pipe["source"] = {"kafka": KAFKA | {"brokers": ["b:9092"]}}
    declare(project, {"users": [{"name": "a.b", "databases": ["shop"]}]}, pipes=[pipe])
    said = project.up("--refresh").check()
    assert 'pipe topic: source.kafka.brokers: ["a:9092"] -> ["b:9092"]' in said
    assert 'warehouse main: users.old: {"access": "read-only"} -> not set' in said
    spec = pipe_spec(cluster)
    assert (spec["desired"], spec["source"]["kafka"]["brokers"]) == ("Stopped", ["b:9092"])
    stored = cluster.get(WAREHOUSE, "main", NAMESPACE)["spec"]["users"]
    assert stored == {"a.b": {"access": "read-only", "databases": ["shop"]}}
    assert reapply(cluster) == ['desired: "Stopped" -> "Running"']

    declare(project, pipes=[pipe | {"destination": TABLE | {"table": "other"}}])
    project.preview().failed("destination.table", "fixed at creation")


def test_an_exported_pipe_is_adopted_without_a_change(project, cluster):
    declare(project)
    project.up().check()
    postgres = {"host": "db", "database": "shop", "disableTls": True, "resyncToken": "x"}
    postgres["tableMappings"] = [{"sourceTable": "a", "targetTable": "a"}]
    spec = {"service": "primary", "source": {"postgres": postgres}, "apiFields": {"a": 1}}
    before = cluster.create(PIPE, object_document("Pipe", "copy", NAMESPACE, spec))
    section = declared.export_section(declared.read_objects(cluster, NAMESPACE, "main"))
    project.env["CODE"] = json.dumps([section])
    assert "differs" not in project.run("up", "--yes").check()
    after = cluster.get(PIPE, "copy", NAMESPACE)
    assert (after["spec"], after["metadata"]["uid"]) == (before["spec"], before["metadata"]["uid"])
    assert DECLARED in after["metadata"]["annotations"]


def test_the_upgrade_keeps_a_pipe_with_outputs_and_later_secrets_stay_hidden(project, cluster):
    project.env |= {"CODE": "[]", "PIPE": json.dumps(TOPIC), "PIPE_PASSWORD": "first"}
    project.init()
    project.run("up", "--yes", "--skip-preview", RELEASED="1").check()
    cluster.patch(PIPE, "topic", NAMESPACE, {"spec": {"desired": "Stopped"}})
    before = pipe_spec(cluster)

    project.env["PIPE_PASSWORD"] = "second"
    assert 'desired is "Stopped", not "Running"' in project.run("up", "--yes").check()
    secret = pipe_spec(cluster)["credentialsSecret"]
    assert pipe_spec(cluster) == before | {"credentialsSecret": secret}
    assert cluster.get(SECRET, secret, NAMESPACE)["data"] == {"password": "c2Vjb25k"}

    project.env["HIDDEN"] = "not-for-logs"
    said = project.run("up", "--yes").check()
    assert pipe_spec(cluster)["displayName"] == "not-for-logs"
    assert "pipe topic: displayName" in said
    said += project.run("stack", "export").check() + project.run("refresh", "--yes").check()
    said += project.run("stack", "export").check()
    del project.env["HIDDEN"]
    said += project.up().check()
    assert "displayName" not in pipe_spec(cluster)
    assert "not-for-logs" not in said


CHOICES = {
    "replicas": (3, [2, 3, 4, 5]),
    "routing": ("client", ["spread", "client", "single"]),
    "zoneSafeInserts": (None, [True, False]),
    "displayName": (None, ["One", "Two"]),
}
"""Keys with their default and their values."""


def test_a_history_of_edits_commands_and_autoscaling(project, cluster):
    seed = int(os.environ.get("SEED", "1"))
    chance, code = random.Random(seed), {}
    fixed = {"maxMemoryGib": 32, "scaling": {"mode": "apply"}}
    expected = {key: default for key, (default, _) in CHOICES.items()} | {"gib": None}
    declare(project, **fixed)
    project.up().check()
    for _ in range(6):
        applied = dict(code)
        for _ in range(4):
            key = chance.choice(list(CHOICES))
            value, actor = chance.choice([None, *CHOICES[key][1]]), chance.randrange(3)
            if actor == 0:
                code = {k: v for k, v in (code | {key: value}).items() if v is not None}
            elif actor == 1:
                expected[key] = CHOICES[key][0] if value is None else value
                change(cluster, **{key: expected[key]})
            else:
                expected["gib"] = chance.choice([8, 16, 32])
                change(cluster, memory={"gib": expected["gib"]})
        edited = (key for key in CHOICES if code.get(key) != applied.get(key))
        expected |= {key: code.get(key, CHOICES[key][0]) for key in edited}
        declare(project, **fixed, **code)
        project.up(*chance.choice([(), ("--refresh",)])).check()
        found = cluster.get(SERVICE, "primary", NAMESPACE)
        spec = found["spec"] | {"gib": found["spec"]["memory"].get("gib")}
        assert {key: spec.get(key) for key in expected} == expected, seed
        drifted = {key for key in code if code[key] != expected[key]}
        assert {each.key for each in find_drift(found)} == drifted, seed


LIBRARY = """
    own = pulumi.ComponentResource("byoc:aws:Deployment", "own")
    pulumi.ComponentResource(
        "byoc:aws:Cluster", "own.cluster", None, pulumi.ResourceOptions(parent=own)
    ).register_outputs({"kubeconfig": pathlib.Path("kubeconfig").read_text()})
"""


def test_drift_reports_the_keys_of_a_program_that_uses_the_library(project, cluster):
    def drift():
        command = [str(Path(sys.executable).with_name("byoc")), "drift"]
        return subprocess.run(
            command, cwd=project.folder, env=project.environment(), capture_output=True, text=True
        )

    project.write(HEAD + PROGRAM + LIBRARY)
    declare(project, replicas=2)
    project.up().check()
    same = drift()
    assert (same.returncode, same.stdout) == (0, "test: no drift\n"), same.stderr
    change(cluster, replicas=3)
    found = drift()
    assert (found.returncode, "byoc new" in found.stderr) == (3, False)
    assert "replicas is 3, not 2" in found.stdout
