"""`byoc warehouse bucket-role` and `byoc backup trust-policy` against the genuine API server."""

from __future__ import annotations

import base64
import json
import shlex
from collections.abc import Iterator
from pathlib import Path

import pytest

from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.operations.cluster import SECRET, WAREHOUSE, Cluster
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.warehouses.backups.external_id import role_secret_name
from tests.cli.conftest import Byoc
from tests.cli.play import play_on
from tests.deployment_facts import deployment_facts
from tests.kube_api import KubeApi

pytestmark = [pytest.mark.cluster]
FACTS = {"cloud": "aws", "deployment": "acme", "region": "eu-west-1", "account": "111111111111"}
KEY = "arn:aws:kms:eu-west-1:333333333333:key/1234abcd"
COMMAND = ("warehouse", "bucket-role")


@pytest.fixture
def cluster(kube_api: KubeApi, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Cluster]:
    monkeypatch.setenv("KUBECONFIG", str(kube_api.kubeconfig))
    cluster = Cluster(play_on(kube_api).client)
    with deployment_facts(cluster, FACTS):
        yield cluster


def test_the_output_is_a_script_with_the_warehouses_own_external_id(
    cluster: Cluster, byoc: Byoc
) -> None:
    answer = byoc(*COMMAND, "main", "s3://acme-events/it's 2026/")
    words = shlex.split(answer.out)
    assert words[:5] == [
        "aws",
        "iam",
        "create-role",
        "--role-name",
        "ClickHouseAccessRole-main-acme",
    ]
    trust, _ = json.loads(words[6])["Statement"]
    uid = cluster.get(WAREHOUSE, "main", NAMESPACE)["metadata"]["uid"]
    assert trust["Condition"] == {
        "ArnEquals": {
            "aws:PrincipalArn": "arn:aws:iam::111111111111:role/acme-eu-west-1-CH-S3-Role"
        },
        "StringEquals": {"sts:ExternalId": uid},
    }
    assert json.loads(words[-1])["Statement"][0]["Resource"] == [
        "arn:aws:s3:::acme-events/it's 2026/*"
    ]
    assert uid in answer.err
    assert "has the shared identity" in answer.err


def test_only_the_warehouses_own_identity_may_assume_its_role(cluster: Cluster, byoc: Byoc) -> None:
    Warehouses(cluster=cluster).create("apart", {"serviceAccount": "byoc-servers-2"})
    try:
        answer = byoc(*COMMAND, "apart", "acme-events")
    finally:
        cluster.delete(WAREHOUSE, "apart", NAMESPACE)
    tag = {"aws:PrincipalTag/kubernetes-service-account": "byoc-servers-2"}
    statements = json.loads(shlex.split(answer.out)[6])["Statement"]
    assert [each["Condition"]["StringLike"] for each in statements] == [tag, tag]
    assert "shared identity" not in answer.err


def test_a_role_in_another_account_can_use_its_key(cluster: Cluster, byoc: Byoc) -> None:
    options = ("--account", "333333333333", "--kms-key", KEY, "--role-name", "events", "--json")
    role = json.loads(byoc(*COMMAND, "main", "acme-events", *options).out)
    assert role["arn"] == "arn:aws:iam::333333333333:role/ClickHouseAccessRole-events"
    assert role["trustPolicy"]["Statement"][0]["Principal"] == {
        "AWS": "arn:aws:iam::111111111111:root"
    }
    last = role["accessPolicy"]["Statement"][-1]
    assert (last["Action"], last["Resource"]) == (["kms:Decrypt"], [KEY])


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (("acme-events/*",), "without wildcards"),
        (("https://acme-events.example.com",), "is not a bucket"),
        (("acme-events", "--account", "1"), "12 digits"),
        (("acme-events", "--role-name", "a b"), "1 to 43"),
        (("acme-events", "--kms-key", "alias/events"), "not an alias"),
    ],
)
def test_bad_input_prints_no_script(
    cluster: Cluster, byoc: Byoc, arguments: tuple[str, ...], words: str
) -> None:
    answer = byoc(*COMMAND, "main", *arguments)
    assert (answer.code, answer.out) == (2, "")
    assert words in answer.err


def test_where_no_role_would_work_the_guide_is_named(cluster: Cluster, byoc: Byoc) -> None:
    with deployment_facts(cluster, {"cloud": "gcp"}):
        assert "HMAC key" in byoc(*COMMAND, "main", "acme-events").err
    Warehouses(cluster=cluster).create("apart", {"serviceAccount": "apart"})
    try:
        assert "service account of its own" in byoc(*COMMAND, "apart", "acme-events").err
    finally:
        cluster.delete(WAREHOUSE, "apart", NAMESPACE)


def test_the_trust_policy_of_a_backup_role_keeps_its_own_secret_id(
    cluster: Cluster, byoc: Byoc
) -> None:
    def ids(role: str) -> dict[str, str]:
        statements = json.loads(byoc("backup", "trust-policy", role).out)["Statement"]
        conditions = [s["Condition"] for s in statements if "sts:AssumeRole" in s["Action"]]
        return {
            c["ArnEquals"]["aws:PrincipalArn"].partition("/")[2]: c["StringEquals"][
                "sts:ExternalId"
            ]
            for c in conditions
        }

    role = "arn:aws:iam::222222222222:role/ClickHouseAccessRole-backups"
    first = ids(role)
    secret = cluster.get(SECRET, role_secret_name(role), NAMESPACE)
    stored = base64.b64decode(secret["data"]["external_id"]).decode()
    assert first == {"acme-eu-west-1-CH-S3-Role": stored, "acme-eu-west-1-controller": stored}
    assert ids(role) == first
    assert stored not in ids(f"{role}-2").values()
    assert "ClickHouseAccessRole-NAME" in byoc("backup", "trust-policy", "backups").err
    for cloud in ("gcp", "azure"):
        with deployment_facts(cluster, {"cloud": cloud}):
            assert "assume no role" in byoc("backup", "trust-policy", role).err
