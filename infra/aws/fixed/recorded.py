"""The settings that a deployment was created with, read from its Pulumi state."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import ip_network

from clickhouse_byoc.components.aws.inventory import CLUSTER, ENDPOINT_SERVICE, KEY, SUBNET, VPC
from clickhouse_byoc.contract.separation import SEPARATE_ACCOUNT
from clickhouse_byoc.infra.fixed.deletions import WAREHOUSE
from clickhouse_byoc.infra.fixed.keys import TDE, RecordedKey, recorded_keys
from clickhouse_byoc.infra.fixed.state import (
    STACK,
    STORAGE_CLASS,
    Resource,
    first_values,
    name_of,
    of_type,
    text_at,
    values_of,
)
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

BUCKET = "aws:s3/bucket:Bucket"
BUCKET_KEY = (
    "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration"
)
LOG_GROUP = "aws:cloudwatch/logGroup:LogGroup"
POD_IDENTITY = "aws:eks/podIdentityAssociation:PodIdentityAssociation"
ENCRYPTION = "byoc:aws:Encryption"
OWN_NETWORK = "byoc:aws:OwnNetwork"
ROLES = "byoc:aws:DeploymentRoles"
PRIVATE = "network-private-"
DATA_BUCKET, LOG_BUCKET, REPLICA_BUCKET = "storage-data", "storage-logs", "storage-replica-bucket"


@dataclass(frozen=True, kw_only=True)
class RecordedSettings:
    """Fields are None or empty if the state does not have them yet."""

    name: str | None = None
    region: str | None = None
    account: str | None = None
    made_cidr: str | None = None
    own_vpc: str | None = None
    zones: tuple[str, ...] = ()
    """The zones are in the order of their private subnets' addresses, which is the original
    order."""
    control_plane_subnets: tuple[str, ...] = ()
    service_cidr: str | None = None
    kubernetes: str | None = None
    made_roles: bool = False
    """Whether a cluster runs with roles of this stack."""
    keys: Mapping[str, RecordedKey] = field(default_factory=dict)
    replica_key: str | None = None
    buckets: Mapping[str, Resource] = field(default_factory=dict)
    """The keys are the buckets' names in the program."""
    private_link_regions: tuple[str, ...] = ()
    separate_warehouses: tuple[str, ...] = ()
    warehouse_accounts: Mapping[str, str | None] = field(default_factory=dict)
    """The service account that each warehouse names."""


def recorded_settings(resources: Iterable[Resource]) -> RecordedSettings | None:
    """Returns None if nothing has been created yet."""
    held = list(resources)
    if not any(str(each["type"]).startswith("aws:") for each in held):
        return None
    outputs, cluster = first_values(held, STACK), first_values(held, CLUSTER.type)
    key = first_values(held, KEY.type)  # an interrupted first deployment has no outputs
    arn = (text_at(key, "arn") or "").split(":")
    return RecordedSettings(
        name=outputs.get("deployment") or text_at(key, "tags", DEPLOYMENT_TAG),
        region=outputs.get("region") or text_at(arn, 3),
        account=outputs.get("account") or text_at(arn, 4),
        made_cidr=first_values(held, VPC.type).get("cidrBlock"),
        own_vpc=first_values(held, OWN_NETWORK).get("vpc_id") if cluster else None,
        zones=tuple(zones(held)),
        control_plane_subnets=tuple((cluster.get("vpcConfig") or {}).get("subnetIds") or ()),
        service_cidr=text_at(cluster, "kubernetesNetworkConfig", "serviceIpv4Cidr"),
        kubernetes=cluster.get("version"),
        made_roles=bool(cluster and of_type(held, ROLES)),
        keys=keys_of(held),
        replica_key=bucket_key(held, REPLICA_BUCKET),
        buckets={name_of(bucket): bucket for bucket in of_type(held, BUCKET)},
        separate_warehouses=tuple(separate_warehouses(held)),
        warehouse_accounts={
            name: text_at(each, "spec", "serviceAccount")
            for each in map(values_of, of_type(held, WAREHOUSE))
            if (name := text_at(each, "metadata", "name"))
        },
        private_link_regions=tuple(
            first_values(held, ENDPOINT_SERVICE.type).get("supportedRegions") or ()
        ),
    )


def zones(resources: Iterable[Resource]) -> Iterator[str]:
    subnets = [s for s in of_type(resources, SUBNET.type) if name_of(s).startswith(PRIVATE)]
    if not all("cidrBlock" in values_of(subnet) for subnet in subnets):
        return
    for subnet in sorted(subnets, key=lambda each: ip_network(values_of(each)["cidrBlock"])):
        yield name_of(subnet).removeprefix(PRIVATE)


def separate_warehouses(resources: Iterable[Resource]) -> Iterator[str]:
    for association in of_type(resources, POD_IDENTITY):
        account = text_at(values_of(association), "serviceAccount") or ""
        if account.startswith(SEPARATE_ACCOUNT):
            yield account.removeprefix(SEPARATE_ACCOUNT)


def keys_of(held: Sequence[Resource]) -> Mapping[str, RecordedKey]:
    named = first_values(held, ENCRYPTION).get("key_arns") or {}
    cluster, volumes = first_values(held, CLUSTER.type), first_values(held, STORAGE_CLASS)
    used = {
        "secrets": text_at(cluster, "encryptionConfig", "provider", "keyArn"),
        "buckets": bucket_key(held, DATA_BUCKET),
        "volumes": text_at(volumes, "parameters", "kmsKeyId"),
        "logs": text_at(first_values(held, LOG_GROUP), "kmsKeyId"),
        TDE: named.get(TDE) if volumes else None,
    }
    return recorded_keys(of_type(held, KEY.type), named, used)


def bucket_key(held: Iterable[Resource], bucket: str) -> str | None:
    settings = [values_of(each) for each in of_type(held, BUCKET_KEY) if name_of(each) == bucket]
    return text_at(settings, 0, "rules", 0, "applyServerSideEncryptionByDefault", "kmsMasterKeyId")
