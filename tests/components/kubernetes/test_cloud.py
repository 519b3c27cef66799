"""The layers in the cluster know their cloud by the values that they are given."""

import re
from dataclasses import replace
from pathlib import Path

from clickhouse_byoc.components.kubernetes.cloud import PodIdentity, StorageClass
from clickhouse_byoc.components.kubernetes.names import ServiceAccount
from clickhouse_byoc.components.kubernetes.platform import PlatformArgs
from tests.components.kubernetes.baseline import DEPLOYMENT, PLATFORM, found, objects, platform

FOLDER = Path(__file__).parents[3] / "components" / "kubernetes"
CLOUDS = re.compile(r"pulumi_(aws|gcp|azure)|components\.(aws|gcp|azure)|amazonaws|\.aws\.com|aws-")
ACCOUNT = {"iam.gke.io/gcp-service-account": "acme@project.iam.gserviceaccount.com"}
IDENTITY = PodIdentity(
    agent="169.254.169.252/32",
    annotations=dict.fromkeys(
        (ServiceAccount.CONTROLLER, ServiceAccount.CLICKHOUSE_SERVER), ACCOUNT
    ),
)


def elsewhere(**changes: object) -> PlatformArgs:
    cloud = replace(DEPLOYMENT.cloud, **changes)
    return replace(PLATFORM, deployment=replace(DEPLOYMENT, cloud=cloud))


def test_no_file_names_a_cloud() -> None:
    named = {file.name for file in FOLDER.rglob("*.py") if CLOUDS.search(file.read_text())}
    assert named == set()


def test_a_service_account_names_the_identity_of_its_pods() -> None:
    seen = platform(elsewhere(pod_identity=IDENTITY))
    accounts = {
        one["metadata"]["name"]: one["metadata"].get("annotations")
        for one in objects(seen)
        if one["kind"] == "ServiceAccount"
    }
    assert accounts["controller"] == accounts["clickhouse-server"] == ACCOUNT
    assert accounts["clickhouse-keeper"] is None


def test_pods_reach_the_agent_that_hands_out_credentials() -> None:
    seen = platform(elsewhere(pod_identity=IDENTITY))
    policy = found(seen, "NetworkPolicy", "controller", "byoc-system")
    peers = [peer for rule in policy["spec"]["egress"] for peer in rule["to"]]
    assert {"ipBlock": {"cidr": IDENTITY.agent}} in peers


def test_volumes_are_of_the_clouds_class() -> None:
    disk = StorageClass(
        name="balanced", provisioner="pd.csi.storage.gke.io", parameters={"type": "pd-balanced"}
    )
    storage = found(platform(elsewhere(storage_class=disk)), "StorageClass", "balanced")
    assert storage["provisioner"] == disk.provisioner
    assert storage["parameters"] == disk.parameters
