"""The account and the local cloud after test_teardown.py, which runs before this by its name."""

from __future__ import annotations

import json

import psutil
from lightkube.resources.core_v1 import Namespace

from tests.stack.checkout import Checkout
from tests.stack.deployed import processes_below
from tests.waiting import wait_for

BUILT_IN = {"default", "kube-node-lease", "kube-public", "kube-system"}


def test_destroy_has_left_nothing(stack: Checkout) -> None:
    assert leftovers_in_aws(stack) == {}
    wait_for(
        lambda: {space.metadata.name for space in stack.kube().list(Namespace)} == BUILT_IN,
        within_s=30,
        what="the end of the add-ons' namespaces, for which Pulumi does not wait",
    )
    assert [line for line in processes_below(stack.state_dir) if "bwrap" in line] == []


def test_after_a_reboot_it_starts_empty_and_says_so(stack: Checkout) -> None:
    for name in ("aws", "kubernetes", "kubelet"):
        record = json.loads((stack.state_dir / "run" / f"{name}.json").read_text())
        psutil.Process(record["pid"]).kill()
    said = stack.byoc("local", "up").ok().err
    assert "starting with an empty cloud" in said
    stack.byoc("local", "status").ok()
    assert stack.pulumi("stack", "export").ok().out


def leftovers_in_aws(checkout: Checkout) -> dict[str, list[str]]:
    """What of a deployment is still in the customer's account, by kind."""
    ec2, s3, iam = checkout.aws("ec2"), checkout.aws("s3"), checkout.aws("iam")
    ours = [{"Name": "tag:clickhouse-byoc", "Values": ["true"]}]
    found = {
        "vpcs": [v["VpcId"] for v in ec2.describe_vpcs(Filters=ours)["Vpcs"]],
        "addresses": [a["AllocationId"] for a in ec2.describe_addresses()["Addresses"]],
        "nat": [
            n["NatGatewayId"]
            for n in ec2.describe_nat_gateways()["NatGateways"]
            if n["State"] != "deleted"
        ],
        "templates": [
            t["LaunchTemplateName"] for t in ec2.describe_launch_templates()["LaunchTemplates"]
        ],
        "buckets": [b["Name"] for b in s3.list_buckets()["Buckets"]],
        "roles": [
            r["RoleName"]
            for r in iam.list_roles()["Roles"]
            if "/aws-service-role/" not in r["Path"]
        ],
        "policies": [p["PolicyName"] for p in iam.list_policies(Scope="Local")["Policies"]],
        "clusters": checkout.aws("eks").list_clusters()["clusters"],
        "log groups": [
            g["logGroupName"] for g in checkout.aws("logs").describe_log_groups()["logGroups"]
        ],
    }
    return {kind: names for kind, names in found.items() if names}
