"""What a deployment creates in a project: nothing public, everything encrypted and named."""

import json

import pytest

from clickhouse_byoc.clouds.cloud import VARIABLE
from clickhouse_byoc.contract.names import POOL_LABEL
from clickhouse_byoc.contract.separation import pool_accounts
from clickhouse_byoc.local.kubelet.nodes.gke_view import nodes_of
from clickhouse_byoc.permissions.gcp.names import short_name
from tests.components.gcp.deployments import deployed, example, small
from tests.engine import Run
from tests.infra.config.gcp_documents import GOOD_GCP

CLUSTER = "gcp:container/cluster:Cluster"
POOL = "gcp:container/nodePool:NodePool"
BUCKET = "gcp:storage/bucket:Bucket"
SUBNETWORK = "gcp:compute/subnetwork:Subnetwork"
KEY_GRANT = "gcp:kms/cryptoKeyIAMMember:CryptoKeyIAMMember"
IDENTITY = "gcp:serviceaccount/iAMMember:IAMMember"


def test_one_subnetwork_has_ranges_for_nodes_pods_and_services() -> None:
    subnetwork = small().one(SUBNETWORK).inputs
    assert subnetwork["ipCidrRange"] == "10.0.0.0/22"
    assert {r["rangeName"]: r["ipCidrRange"] for r in subnetwork["secondaryIpRanges"]} == {
        "pods": "10.0.16.0/20",
        "services": "10.0.32.0/20",
    }
    assert subnetwork["privateIpGoogleAccess"] is True


def test_the_api_server_has_only_a_name_that_iam_guards() -> None:
    cluster = small().one(CLUSTER).inputs
    endpoints = cluster["controlPlaneEndpointsConfig"]
    assert endpoints["ipEndpointsConfig"] == {"enabled": False}
    assert endpoints["dnsEndpointConfig"] == {"allowExternalTraffic": True}
    assert cluster["privateClusterConfig"]["enablePrivateNodes"] is True
    assert cluster["datapathProvider"] == "ADVANCED_DATAPATH"


def test_tokens_of_access_requests_are_accepted_on_request() -> None:
    endpoints = example("gcp-operated").one(CLUSTER).inputs["controlPlaneEndpointsConfig"]
    assert endpoints["dnsEndpointConfig"]["enableK8sTokensViaDns"] is True


def test_every_key_is_usable_before_something_is_encrypted_with_it() -> None:
    seen = small()
    agents = {grant.name: grant.inputs["member"] for grant in seen.all(KEY_GRANT)}
    assert agents == {
        "encryption-secrets-agent": "serviceAccount:service-123456789012@container-engine-robot"
        ".iam.gserviceaccount.com",
        "encryption-buckets-agent": "serviceAccount:service-123456789012@gs-project-accounts"
        ".iam.gserviceaccount.com",
        "encryption-volumes-agent": "serviceAccount:service-123456789012@compute-system"
        ".iam.gserviceaccount.com",
    }
    grants = {grant.name: grant.urn for grant in seen.all(KEY_GRANT)}
    assert grants["encryption-secrets-agent"] in seen.one(CLUSTER).depends_on
    for bucket in seen.all(BUCKET):
        assert grants["encryption-buckets-agent"] in bucket.depends_on


def test_buckets_are_private_and_protected() -> None:
    for bucket in small().all(BUCKET):
        assert bucket.protect
        assert bucket.inputs["uniformBucketLevelAccess"] is True
        assert bucket.inputs["publicAccessPrevention"] == "enforced"
        assert bucket.inputs["forceDestroy"] is False
        assert bucket.inputs["encryption"]["defaultKmsKeyName"]


def test_a_trial_can_be_deleted_whole() -> None:
    seen = example("gcp-trial")
    assert {(b.protect, b.inputs["forceDestroy"]) for b in seen.all(BUCKET)} == {(False, True)}
    assert seen.one(CLUSTER).inputs["deletionProtection"] is False


def test_locked_backups_stay_and_age() -> None:
    backup = example("gcp-public").one(BUCKET, "storage-backup").inputs
    assert backup["retentionPolicy"] == {"isLocked": True, "retentionPeriod": str(14 * 86400)}
    assert backup["versioning"] == {"enabled": True}, "else no backup can delete its lock file"
    *by_age, noncurrent = backup["lifecycleRules"]
    rules = [(r["action"].get("storageClass"), r["condition"]["age"]) for r in by_age]
    assert rules == [(None, 7), ("NEARLINE", 14), (None, 90)]
    assert noncurrent == {"action": {"type": "Delete"}, "condition": {"daysSinceNoncurrentTime": 1}}
    data = example("gcp-public").one(BUCKET, "storage-data").inputs
    assert not {"retentionPolicy", "versioning"} & set(data)
    assert {r["action"]["type"] for r in data["lifecycleRules"]} == {
        "AbortIncompleteMultipartUpload"
    }


def test_pods_act_as_the_account_that_their_own_is_annotated_with() -> None:
    seen = small()
    bound = {
        grant.inputs["member"].partition("[")[2].rstrip("]"): grant.inputs["serviceAccountId"]
        for grant in seen.all(IDENTITY)
    }
    assert set(bound) == {
        "clickhouse/clickhouse-server",
        "clickhouse/clickhouse-collector",
        "byoc-system/controller",
        "byoc-monitoring/prometheus",
        *(f"clickhouse/{each}" for each in pool_accounts(3 + len(seen.all(WAREHOUSE)))),
    }
    for account in seen.all("kubernetes:core/v1:ServiceAccount"):
        metadata = account.inputs["metadata"]
        said = metadata.get("annotations", {}).get("iam.gke.io/gcp-service-account")
        name = f"{metadata['namespace']}/{metadata['name']}"
        assert (said is None) == (name not in bound)
        assert said is None or bound[name].endswith(f"/{said}")


@pytest.mark.parametrize("name", ["gcp-standard", "gcp-public"])
def test_nodes_have_little_access_and_the_right_disks(name: str) -> None:
    seen = example(name)
    for pool in seen.all(POOL):
        node = pool.inputs["nodeConfig"]
        assert node["serviceAccount"].split("@")[0] == f"{name}-node"
        assert node["workloadMetadataConfig"] == {"mode": "GKE_METADATA"}
        assert node["diskType"] == "hyperdisk-balanced"
        assert node["bootDiskKmsKey"]
    classes = [
        e.inputs["parameters"] for e in seen.all("kubernetes:storage.k8s.io/v1:StorageClass")
    ]
    assert {each["type"] for each in classes} == {"hyperdisk-balanced"}
    speeds = {each.get("provisioned-throughput-on-create") for each in classes}
    assert speeds == {None, "250Mi", "500Mi", "1000Mi"}


@pytest.mark.parametrize("name", ["gcp-standard", "gcp-arm"])
def test_nodes_have_no_taint_that_the_pods_do_not_tolerate(name: str) -> None:
    group = {"baseInstanceName": "a", "selfLink": "/projects/a", "targetSize": 1, "zone": "a-b-c"}
    for pool in example(name).all(POOL):
        [node] = nodes_of({"name": "a", "config": pool.inputs["nodeConfig"]}, group)
        assert {taint.key for taint in node.taints} <= {POOL_LABEL}


def test_machines_of_an_older_family_get_persistent_disks() -> None:
    storage_class = example("gcp-trial").one("kubernetes:storage.k8s.io/v1:StorageClass").inputs
    assert storage_class["parameters"]["type"] == "pd-balanced"


def test_workload_nodes_come_after_system_nodes() -> None:
    seen = small()
    system = seen.one(POOL, "cluster-pool-system")
    assert system.urn in seen.one(POOL, "cluster-pool-workload").depends_on


def test_a_shared_vpc_is_only_named() -> None:
    seen = example("gcp-shared-vpc")
    assert not {t for t in seen.types() if t.startswith("gcp:compute/")} - {
        "gcp:compute/address:Address"
    }
    cluster = seen.one(CLUSTER).inputs
    assert cluster["network"] == "projects/acme-network/global/networks/shared"
    assert cluster["subnetwork"].startswith("projects/acme-network/regions/europe-west1/")
    assert "gcp:kms/keyRing:KeyRing" not in seen.types()


def test_load_balancers_use_the_addresses_that_dns_leads_to() -> None:
    seen = example("gcp-public")
    address = seen.one("gcp:compute/address:Address", "endpoint-public").inputs["name"]
    service = seen.named("platform-ingress-public").inputs["metadata"]["annotations"]
    assert service["networking.gke.io/load-balancer-ip-addresses"] == address
    assert service["cloud.google.com/l4-rbs"] == "enabled"


def test_dns_names_of_every_service_lead_to_the_load_balancer() -> None:
    records = {r.inputs["name"] for r in example("gcp-public").all("gcp:dns/recordSet:RecordSet")}
    assert records == {"*.db.example.com."}


def test_the_certificate_is_proven_in_the_domains_zone() -> None:
    issuer = example("gcp-standard").named("platform-issuer").inputs["spec"]["acme"]
    solver = {"project": "acme-clickhouse", "hostedZoneName": "clickhouse-example-com"}
    assert issuer["solvers"][0]["dns01"] == {"cloudDNS": solver}


def test_the_programs_in_the_cluster_know_their_cloud() -> None:
    controller = small().one("kubernetes:apps/v1:Deployment", "platform-controller")
    container = controller.inputs["spec"]["template"]["spec"]["containers"][0]
    env = {each["name"]: each.get("value") for each in container["env"]}
    assert env[VARIABLE] == "gcp"


def test_maintenance_follows_the_calendar() -> None:
    policy = example("gcp-public").one(CLUSTER).inputs["maintenancePolicy"]
    assert policy["recurringWindow"] == {
        "startTime": "2026-01-01T04:00:00Z",
        "endTime": "2026-01-01T12:00:00Z",
        "recurrence": "FREQ=WEEKLY;BYDAY=SA,SU",
    }
    assert policy["maintenanceExclusions"] == [
        {
            "exclusionName": "year-end",
            "startTime": "2026-12-20T00:00:00Z",
            "endTime": "2027-01-07T00:00:00Z",
            "exclusionOptions": {"scope": "NO_MINOR_OR_NODE_UPGRADES"},
        }
    ]


def test_the_kubeconfig_holds_no_credentials() -> None:
    seen: Run = small()
    assert "kubeconfig" in seen.secret_outputs
    user = json.loads(seen.outputs["kubeconfig"])["users"][0]["user"]
    assert user["exec"]["args"] == ["kube-token", "--google"]


WAREHOUSE = "kubernetes:byoc.clickhouse.dev/v1alpha1:Warehouse"
SEPARATE = GOOD_GCP | {
    "encryption": {"tde": True},
    "storage": {"warehouseBuckets": ["main"]},
}


def holders(seen: Run, type_: str, field: str, value: str) -> set[tuple[str, str]]:
    """Who has which role there, without the project's part of the name."""
    grants = (each.inputs for each in seen.all(type_) if value in each.inputs[field])
    return {(each["member"].split("@")[0].rpartition("/")[2], each["role"]) for each in grants}


@pytest.mark.parametrize(
    ("identity", "servers", "controller"),
    [("serviceAccount", "serviceAccount:acme-wh-bvxea6", "serviceAccount:acme-controller"),
     ("direct", "warehouse-main", "controller")],
)  # fmt: skip
def test_only_its_own_servers_reach_a_separate_warehouse(
    identity: str, servers: str, controller: str
) -> None:
    seen = deployed(SEPARATE | {"access": {"podIdentity": identity}})
    spec = seen.one(WAREHOUSE).inputs["spec"]
    for bucket in (spec["dataBucket"], spec["backup"]["bucket"]["name"]):
        found = holders(seen, "gcp:storage/bucketIAMMember:BucketIAMMember", "bucket", bucket)
        others = {member for member, _ in found} - {servers, controller}
        assert {member for member, _ in found} >= {servers, controller}
        collectors = ["collector"] if bucket == spec["dataBucket"] else []
        assert [member.rpartition("-")[2] for member in others] == collectors
        assert seen.one(BUCKET, f"warehouse-main-{bucket.split('-')[-2]}").protect
    account = seen.named("servers-main").inputs["metadata"]
    assert account["name"] == spec["serviceAccount"]
    assert ("annotations" in account) == (identity == "serviceAccount")


def test_only_servers_can_decrypt_data_keys_through_an_account_for_that() -> None:
    seen = deployed(SEPARATE)
    assert holders(seen, KEY_GRANT, "cryptoKeyId", "/tde") == {
        ("serviceAccount:acme-tde", "roles/cloudkms.cryptoKeyDecrypter"),
        ("serviceAccount:acme-controller", "roles/cloudkms.cryptoKeyEncrypter"),
        ("serviceAccount:acme-controller", "roles/cloudkms.viewer"),
    }
    acting = {g.inputs["member"] for g in seen.all(IDENTITY)
              if "acme-tde@" in g.inputs.get("serviceAccountId", "")}  # fmt: skip
    domain = "acme-clickhouse.iam.gserviceaccount.com"
    own = (f"wh-{short_name(name)}" for name in ("main", *pool_accounts(3)))
    assert acting == {f"serviceAccount:acme-{name}@{domain}" for name in ("server", *own)}
    maps = [each.inputs.get("data", {}) for each in seen.all("kubernetes:core/v1:ConfigMap")]
    assert {f"acme-tde@{domain}"} == {m["tde_role_arn"] for m in maps if "tde_role_arn" in m}


def test_every_resource_uses_the_provider_of_the_project() -> None:
    for resource in small().resources:
        if resource.custom and resource.type.startswith("gcp:"):
            assert resource.provider_name == "gcp", resource.urn


def test_cert_manager_can_have_a_direct_identity() -> None:
    endpoints = {"domain": "db.example.com", "dnsZone": "db", "certificateEmail": "a@example.com"}
    seen = deployed(GOOD_GCP | {"endpoints": endpoints, "access": {"podIdentity": "direct"}})
    account = seen.one("kubernetes:helm.sh/v3:Release").inputs["values"]["serviceAccount"]
    assert not account.get("annotations")
    grant = seen.one("gcp:dns/dnsManagedZoneIamMember:DnsManagedZoneIamMember")
    assert grant.inputs["member"].endswith("/subject/ns/cert-manager/sa/cert-manager")


def test_the_collector_uses_only_its_folders_of_data_buckets() -> None:
    grants = deployed(SEPARATE).all("gcp:storage/bucketIAMMember:BucketIAMMember")
    own = [each.inputs for each in grants if "-collector@" in each.inputs["member"]]
    assert len(own) == 2 * len(("shared", "main", *pool_accounts(3)))
    for grant in own:
        assert "-data" in grant["bucket"]
        assert ("condition" in grant) == (grant["role"] == "roles/storage.objectUser")
