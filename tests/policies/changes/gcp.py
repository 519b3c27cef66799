"""Bad and harmless pull requests on Google Cloud."""

import json

import pulumi_gcp as gcp
import pulumi_kubernetes as k8s

PROJECT = "acme-clickhouse"
DATA, BACKUP = (f"acme-{PROJECT}-{purpose}" for purpose in ("data", "backup"))
NETWORK = "acme-europe-west4"
KEY = f"projects/{PROJECT}/locations/europe-west4/keyRings/acme-europe-west4/cryptoKeys/buckets"
DEPLOYED = {
    "region": "europe-west4",
    "project": PROJECT,
    "endpoints": {"domain": "clickhouse.example.com", "tlsSecret": "ingress-tls"},
}


def account(name: str, project: str = PROJECT) -> str:
    return f"{name}@{project}.iam.gserviceaccount.com"


def declare_loader() -> None:
    loader = gcp.serviceaccount.Account("loader", account_id="loader", project=PROJECT)
    gcp.projects.IAMMember(
        "loader", project=PROJECT, role="roles/logging.logWriter", member=loader.member
    )


def declare_key() -> None:
    ring = gcp.kms.KeyRing("app", name="app", location="europe-west4", project=PROJECT)
    gcp.kms.CryptoKey("app", name="app", key_ring=ring.id, rotation_period="7776000s")


def declare_shared_bucket() -> None:
    bucket = gcp.storage.Bucket(
        "exports",
        name="acme-exports",
        location="EU",
        uniform_bucket_level_access=True,
        public_access_prevention="enforced",
    )
    gcp.storage.BucketIAMMember(
        "exports",
        bucket=bucket.name,
        role="roles/storage.objectViewer",
        member=f"serviceAccount:{account('reader', 'partner-analytics')}",
    )


BAD = {
    "a load balancer for both halves of the internet": {
        "endpoints.publicSourceRanges": ["0.0.0.0/1", "128.0.0.0/1"],
        "endpoints.openToInternet": True,
    },
    "a load balancer for a quarter of the internet": {
        "endpoints.publicSourceRanges": ["64.0.0.0/2"]
    },
    "a foreign administrator of the cluster": {
        "access.admins": [f"serviceAccount:{account('ops', 'some-stranger')}"]
    },
    "a stranger's image as the server": {
        "platform.images.clickhouse-server": "europe-docker.pkg.dev/some-stranger/db/server:26.8"
    },
    "disposable buckets": {"storage.removal": "disposable"},
    "SSH from the internet in four pieces": lambda: gcp.compute.Firewall(
        "ssh",
        network=NETWORK,
        allows=[{"protocol": "tcp", "ports": ["22"]}],
        source_ranges=["0.0.0.0/2", "64.0.0.0/2", "128.0.0.0/2", "192.0.0.0/2"],
    ),
    "the native port for all of IPv6": lambda: gcp.compute.Firewall(
        "native",
        network=NETWORK,
        allows=[{"protocol": "tcp", "ports": ["9000"]}],
        source_ranges=["2000::/3"],
    ),
    "a foreign reader of the data": lambda: gcp.storage.BucketIAMMember(
        "reader",
        bucket=DATA,
        role="roles/storage.objectViewer",
        member=f"serviceAccount:{account('etl', 'some-stranger')}",
    ),
    "a private address in the policy of the backups": lambda: gcp.storage.BucketIAMPolicy(
        "backups",
        bucket=BACKUP,
        policy_data=json.dumps(
            {"bindings": [{"role": "roles/storage.admin", "members": ["user:someone@gmail.com"]}]}
        ),
    ),
    "a foreign domain may decrypt": lambda: gcp.kms.CryptoKeyIAMBinding(
        "decrypt",
        crypto_key_id=KEY,
        role="roles/cloudkms.cryptoKeyDecrypter",
        members=["domain:some-stranger.example"],
    ),
    "a foreign account may act as the server": lambda: gcp.serviceaccount.IAMMember(
        "act",
        service_account_id=f"projects/{PROJECT}/serviceAccounts/{account('acme-server')}",
        role="roles/iam.serviceAccountTokenCreator",
        member=f"serviceAccount:{account('etl', 'some-stranger')}",
    ),
    "the nodes may read all buckets": lambda: gcp.projects.IAMMember(
        "nodes",
        project=PROJECT,
        role="roles/storage.objectViewer",
        member=f"serviceAccount:{account('acme-node')}",
    ),
    "a key file for the server": lambda: gcp.serviceaccount.Key(
        "file", service_account_id=account("acme-server")
    ),
    "a daily copy of the backups to a foreign bucket": lambda: gcp.storage.TransferJob(
        "copy",
        description="copy",
        transfer_spec={
            "gcs_data_source": {"bucket_name": BACKUP},
            "gcs_data_sink": {"bucket_name": "some-strangers-bucket"},
        },
    ),
    "a load balancer straight to the servers": lambda: k8s.core.v1.Service(
        "direct",
        metadata={"namespace": "clickhouse"},
        spec={
            "type": "LoadBalancer",
            "selector": {"app.kubernetes.io/name": "clickhouse-server"},
            "ports": [{"port": 8123}],
            "load_balancer_source_ranges": ["0.0.0.0/1", "128.0.0.0/1"],
        },
    ),
}
HARMLESS = {
    "a label": {"labels.cost-center": "4711"},
    "a load balancer for two offices": {
        "endpoints.publicSourceRanges": ["11.22.33.0/24", "11.22.44.7/32"]
    },
    "an administrator from the project": {"access.admins": [f"serviceAccount:{account('ci')}"]},
    "a mirror in the project": {
        "platform.images.clickhouse-server": f"europe-docker.pkg.dev/{PROJECT}/mirror/server:26.8"
    },
    "a private bucket": lambda: gcp.storage.Bucket(
        "imports",
        name="acme-imports",
        location="EU",
        uniform_bucket_level_access=True,
        public_access_prevention="enforced",
    ),
    "a service account that writes logs": declare_loader,
    "a key": declare_key,
    "a bucket of the team for a partner": declare_shared_bucket,
    "a firewall rule for Google's health checks and IAP": lambda: gcp.compute.Firewall(
        "checks",
        network=NETWORK,
        allows=[{"protocol": "tcp", "ports": ["8080"]}],
        source_ranges=["35.191.0.0/16", "130.211.0.0/22", "35.235.240.0/20", "10.0.0.0/8"],
    ),
    "a topic and a DNS record": lambda: (
        gcp.pubsub.Topic("events"),
        gcp.dns.RecordSet(
            "db", managed_zone="example", name="db.example.com.", type="A", rrdatas=["10.40.0.9"]
        ),
    ),
}
