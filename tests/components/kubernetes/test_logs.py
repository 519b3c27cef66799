"""The layer that collects logs."""

import re
from functools import cache

import pytest
import yaml

from clickhouse_byoc.common.redaction import SECRET_TEXTS
from clickhouse_byoc.components.kubernetes.logs import Logs, LogsArgs
from clickhouse_byoc.components.kubernetes.logs.collector_config import collector_config
from clickhouse_byoc.components.kubernetes.names import LogScope
from clickhouse_byoc.policies.catalog import rules_of
from clickhouse_byoc.policies.rule import Rule
from tests.components.kubernetes.baseline import DEPLOYMENT, objects
from tests.components.kubernetes.cluster import collection
from tests.engine import Run, run


@cache
def layer(*, events: bool = True) -> Run:
    return run(lambda: Logs("logs", LogsArgs(deployment=DEPLOYMENT, events=events)))


def rights(seen: Run) -> set[tuple[str, str, str, str]]:
    """Where, to which resource, what, and to which names."""
    return {
        (
            role.inputs["metadata"].get("namespace", "everywhere"),
            resource,
            verb,
            ",".join(rule.get("resourceNames", ["*"])),
        )
        for role in seen.resources
        if role.type.endswith(("v1:Role", "v1:ClusterRole"))
        for rule in role.inputs["rules"]
        for resource in rule["resources"]
        for verb in rule["verbs"]
    }


def test_the_manager_reads_one_password_of_the_warehouses_and_the_agents_nothing() -> None:
    needed = {
        ("clickhouse", "secrets", "get", "loghouse-credentials"),
        ("byoc-logs", "secrets", "get", "log-agent"),
        ("byoc-logs", "secrets", "create", "*"),
        ("byoc-system", "accessrequests", "list", "*"),
    }
    needed |= {("byoc-logs", "pods", verb, "*") for verb in ("list", "watch")}  # of Prometheus
    assert rights(layer()) == needed | {("everywhere", "events", "list", "*")}
    assert rights(layer(events=False)) == needed


def test_agents_read_log_files_of_every_node_and_write_only_their_own_state() -> None:
    [agent] = [each for each in layer().resources if each.type.endswith(":DaemonSet")]
    pod = agent.inputs["spec"]["template"]["spec"]
    [container] = pod["containers"]
    assert {
        mount["mountPath"]: mount.get("readOnly", False) for mount in container["volumeMounts"]
    } == {
        "/etc/otelcol": True,
        "/var/log/pods": True,
        "/var/lib/byoc-logs": False,
    }
    assert (pod["tolerations"], "nodeSelector" in pod) == ([{"operator": "Exists"}], False)
    assert pod["priorityClassName"] == "byoc-observability"
    assert not pod["automountServiceAccountToken"]
    assert container["securityContext"]["capabilities"] == {"drop": ["ALL"]}


def test_an_agent_waits_instead_of_filling_the_disk_of_its_node() -> None:
    config = yaml.safe_load(collector_config(LogsArgs(deployment=DEPLOYMENT)))
    queue = config["exporters"]["clickhouse"]["sending_queue"]
    assert (queue["sizer"], queue["block_on_overflow"]) == ("bytes", True)
    assert 0 < queue["queue_size"] < config["extensions"][queue["storage"]]["max_size"] <= 2**29


@pytest.mark.parametrize(
    ("scope", "first"),
    [
        (LogScope.CLUSTER, "/var/log/pods/*/*/*.log*"),
        (LogScope.DEPLOYMENT, "/var/log/pods/byoc-system_*/*/*.log*"),
    ],
)
def test_the_scope_limits_which_files_are_read(scope: LogScope, first: str) -> None:
    config = yaml.safe_load(collector_config(LogsArgs(deployment=DEPLOYMENT, scope=scope)))
    files = config["receivers"]["file_log"]
    assert files["include"][0] == first
    assert "/var/log/pods/byoc-logs_*/*/*" in files["exclude"]


def test_readers_see_every_object_beside_the_agents_but_secrets() -> None:
    args = LogsArgs(deployment=DEPLOYMENT, readers="byoc:readers")
    seen = run(lambda: Logs("logs", args))
    made = {
        collection(each).rpartition("/")[2]
        for each in objects(seen)
        if each["metadata"].get("namespace") == "byoc-logs"
    }
    roles = {each["metadata"]["name"]: each for each in objects(seen) if each["kind"] == "Role"}
    [role] = [each for name, each in roles.items() if name.endswith("readers")]
    assert {rule["resources"][0] for rule in role["rules"]} == made
    assert all(rule["verbs"] == ["get"] for rule in role["rules"])


def test_the_layer_follows_the_policies() -> None:
    violations = [
        f"{each.name}: {rule.name}: {text}"
        for rule in rules_of("kubernetes_")
        for each in layer().resources
        if isinstance(rule, Rule) and each.type in rule.resource_types
        for text in rule.run(each.inputs, {})
    ]
    assert not violations


def test_the_patterns_of_secrets_have_no_syntax_that_the_agents_lack() -> None:
    for each in SECRET_TEXTS:
        assert not re.search(r"\(\?(?!i\)|:|P<)|[*+]\+", each.pattern)
