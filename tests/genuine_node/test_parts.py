"""The parts of a genuine node that decide without a kernel."""

from __future__ import annotations

import json
from ipaddress import ip_address, ip_network
from pathlib import Path

import pytest
import yaml

from clickhouse_byoc.local.genuine_node import capacity, control_groups, requirements, settings
from clickhouse_byoc.local.genuine_node.images import create_root, full_name, shared_folders
from clickhouse_byoc.local.genuine_node.plan import POD_CIDR, NodePlan, Size, read_plan

VERSION_1 = """9:name=systemd:/
8:pids:/
5:devices:/
4:memory:/build/42
3:cpuset:/
2:cpu,cpuacct:/
1:blkio,freezer:/
0::/
"""
VERSION_2 = "0::/user.slice\n"


@pytest.fixture
def plan(tmp_path: Path) -> NodePlan:
    return NodePlan(
        name="workload-0",
        number=1,
        folder=tmp_path / "node",
        logs=tmp_path / "logs",
        volumes=tmp_path / "volumes",
        packages=tmp_path / "packages",
        kubernetes=tmp_path / "kubernetes",
        network_policies=tmp_path / "network-policies",
        pki=tmp_path / "pki",
        network=Path("/proc/1/ns/net"),
        size=Size(cpus=8, memory_gib=32),
        labels={"pool": "workload"},
        taints=("pool=workload:NoSchedule",),
    )


def test_a_plan_is_read_as_it_was_written(plan: NodePlan) -> None:
    assert read_plan(plan.write()) == plan


def test_the_pods_of_a_node_have_addresses_of_their_own(plan: NodePlan) -> None:
    assert ip_network(plan.pod_cidr).subnet_of(ip_network(POD_CIDR))
    assert ip_address(plan.address) not in ip_network(POD_CIDR)


def test_a_nodes_groups_are_below_those_of_the_caller(tmp_path: Path) -> None:
    groups = control_groups.node_groups("node", VERSION_1, tmp_path)
    assert tmp_path / "memory" / "build" / "42" / "node" in groups
    assert tmp_path / "cpu,cpuacct" / "node" in groups
    assert len(groups) == 7


def test_version_1_of_control_groups_is_complete_and_version_2_has_none_of_them() -> None:
    assert control_groups.missing_controllers(VERSION_1) == []
    assert control_groups.missing_controllers(VERSION_2) == list(
        control_groups.REQUIRED_CONTROLLERS
    )


def test_groups_go_with_those_below_them(tmp_path: Path) -> None:
    group = tmp_path / "node"
    (group / "kubepods" / "pod1").mkdir(parents=True)
    control_groups.remove([group, tmp_path / "never-made"])
    assert not group.exists()


def test_root_without_rights_over_mounts_and_networks_is_told_so() -> None:
    held = requirements.effective_capabilities("Name:\tx\nCapEff:\t00000000a80425fb\n")
    lacking = [name for bit, name in requirements.CAPABILITIES.items() if not held >> bit & 1]
    assert lacking == ["CAP_NET_ADMIN", "CAP_SYS_ADMIN"]


@pytest.mark.parametrize(("cpus", "online"), [(16, 2), (3, 2), (1, 4)])
def test_a_node_has_as_many_cpus_as_wanted(tmp_path: Path, cpus: int, online: int) -> None:
    capacity.write_topology(tmp_path, Size(cpus=cpus, memory_gib=64), online)
    found = list(tmp_path.glob("node*/cpu*"))
    assert len(found) == cpus
    assert {int(path.name.removeprefix("cpu")) for path in found} <= set(range(online))


def test_only_the_total_of_the_memory_is_changed() -> None:
    real = "MemTotal:       24683768 kB\nMemFree:        14259444 kB\n"
    shown = capacity.memory_text(real, Size(cpus=1, memory_gib=2))
    assert shown == "MemTotal:       2097152 kB\nMemFree:        14259444 kB\n"


def test_a_taint_is_written_as_in_kubectl() -> None:
    assert settings.taint("a/b=c:NoSchedule") == {
        "key": "a/b",
        "value": "c",
        "effect": "NoSchedule",
    }


def test_every_container_sees_the_machines_folders_and_cannot_write_there() -> None:
    spec = json.loads(settings.container_spec('{"mounts": []}', [Path("/usr"), Path("/srv/x")]))
    assert [mount["destination"] for mount in spec["mounts"]] == ["/machine/usr", "/srv/x"]
    assert all("ro" in mount["options"] for mount in spec["mounts"])


def test_credentials_lead_to_the_api_server_as_nodes_reach_it() -> None:
    kubeconfig = {"clusters": [{"cluster": {"server": "https://127.16.0.1:6443"}}], "users": []}
    document = yaml.safe_load(settings.inside(yaml.safe_dump(kubeconfig)))
    assert document["clusters"][0]["cluster"]["server"] == "https://10.0.0.1:443"


@pytest.mark.parametrize(
    ("name", "full"),
    [
        ("traefik:v3", "docker.io/library/traefik:v3"),
        ("clickhouse/clickhouse-server:26.9", "docker.io/clickhouse/clickhouse-server:26.9"),
        ("quay.io/prometheus/prometheus:v3", "quay.io/prometheus/prometheus:v3"),
        ("localhost:5000/control:1", "localhost:5000/control:1"),
    ],
)
def test_an_image_is_loaded_under_the_name_that_the_runtime_looks_for(name: str, full: str) -> None:
    assert full_name(name) == full


def test_an_images_program_stands_where_its_pods_look_for_it(tmp_path: Path) -> None:
    commands = {"python": ["/venv/bin/python"], "/bin/prometheus": ["/cache/prom", "-x"]}
    create_root(tmp_path, commands, {"/usr/share": "/cache/share"})
    assert 'exec /venv/bin/python "$@"' in (tmp_path / "commands" / "python").read_text()
    assert 'exec /cache/prom -x "$@"' in (tmp_path / "bin" / "prometheus").read_text()
    assert (tmp_path / "bin" / "sh").is_symlink()
    assert (tmp_path / "usr" / "share").readlink() == Path("/cache/share")


def test_no_shared_folder_is_inside_another(tmp_path: Path) -> None:
    (tmp_path / "inner").mkdir()
    folders = shared_folders([{"read_only": [str(tmp_path), str(tmp_path / "inner")]}])
    assert tmp_path in folders
    assert tmp_path / "inner" not in folders
