"""Google Cloud's values for the Kubernetes components."""

import pulumi

from clickhouse_byoc.components.gcp.addresses import address_name
from clickhouse_byoc.components.kubernetes.cloud import (
    Cloud,
    DnsSolver,
    LoadBalancers,
    ObjectStore,
    PodIdentity,
    PodNetwork,
    StorageClass,
)
from clickhouse_byoc.components.kubernetes.names import ServiceAccount
from clickhouse_byoc.permissions.gcp.deployment import IdentityKind, Needs, created_accounts
from clickhouse_byoc.permissions.gcp.names import Scope

NAME = "gcp"
CLOUD_VARIABLE = "CLOUD"
"""Tells the programs in the cluster whose services to call."""
METADATA_SERVER = "169.254.169.254/32"
"""GKE's own server answers at this address, and gives a pod only its own identity."""
IDENTITY_ANNOTATION = "iam.gke.io/gcp-service-account"
METADATA_SERVER_PORTS = (8080,)
"""Google requires this port, besides 80, in network policies of Dataplane V2."""
DATAPLANE_V2 = PodNetwork(dns_apps=("kube-dns", "node-local-dns"), matches_by_address=False)
"""New clusters have NodeLocal DNSCache, older ones do not. Changing that recreates all nodes, so
the deployment leaves the choice to GKE and allows both."""


def gcp_cloud(
    scope: Scope,
    *,
    features: frozenset[Needs] = frozenset(),
    identity: IdentityKind = IdentityKind.SERVICE_ACCOUNT,
    disk_type: str = "pd-balanced",
    volumes_key: pulumi.Input[str] | None = None,
) -> Cloud:
    """Returns the `cloud` of a GKE cluster. `scope`, `features` and `identity` are those of
    `Accounts`. Volumes have the type `disk_type`, and Google's own key without `volumes_key`."""
    return Cloud(
        name=NAME,
        pod_identity=PodIdentity(
            agent=METADATA_SERVER,
            annotations=identity_annotations(scope, features, identity),
            more_ports=METADATA_SERVER_PORTS,
        ),
        storage_class=storage_class(disk_type, volumes_key),
        load_balancers=load_balancers(scope),
        environment={CLOUD_VARIABLE: NAME},
        pod_network=DATAPLANE_V2,
    )


def identity_annotations(
    scope: Scope, features: frozenset[Needs], identity: IdentityKind
) -> dict[ServiceAccount, dict[str, str]]:
    ours = set(ServiceAccount)
    return {
        ServiceAccount(user.name): {IDENTITY_ANNOTATION: scope.account_email(account.suffix)}
        for account in created_accounts(features, identity)
        for user in account.used_by
        if user.name in ours
    }


def storage_class(disk_type: str, key_name: pulumi.Input[str] | None) -> StorageClass:
    key = {} if key_name is None else {"disk-encryption-kms-key": key_name}
    performance = {
        "provisioned-throughput-on-create": "{mib_s}Mi",
        "provisioned-iops-on-create": "{iops}",
    }
    return StorageClass(
        name=disk_type,
        provisioner="pd.csi.storage.gke.io",
        parameters={"type": disk_type, **key},
        performance=performance if disk_type.startswith("hyperdisk") else {},
    )


def load_balancers(scope: Scope) -> LoadBalancers:
    """Passthrough load balancers, which preserve the clients' addresses."""
    address = "networking.gke.io/load-balancer-ip-addresses"
    return LoadBalancers(
        public={
            "cloud.google.com/l4-rbs": "enabled",
            address: address_name(scope, "public"),
        },
        private={
            "networking.gke.io/load-balancer-type": "Internal",
            "networking.gke.io/internal-load-balancer-allow-global-access": "true",
            address: address_name(scope, "private"),
        },
    )


def cloud_dns(project: str, zone: pulumi.Input[str]) -> DnsSolver:
    return DnsSolver(provider="cloudDNS", settings={"project": project, "hostedZoneName": zone})


def gcs(bucket: pulumi.Input[str]) -> ObjectStore:
    """Returns the value of `thanos` for a bucket of Cloud Storage."""
    return ObjectStore(type="GCS", bucket=bucket, settings={})
