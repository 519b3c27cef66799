from __future__ import annotations

import base64
from collections.abc import Callable
from datetime import date

import pytest
from botocore.exceptions import ClientError
from moto.eks.exceptions import InvalidParameterException

from clickhouse_byoc.components.aws.eks_releases import ADDON_VERSIONS, Addon, Support
from clickhouse_byoc.local.aws.eks.versions import checked_support, checked_version
from tests.local.aws.cloud import EKS_CA, EKS_ENDPOINT, EKS_ISSUER, LocalAws
from tests.local.aws.eks_world import EksWorld


def test_a_cluster_is_answered_as_it_was_asked_for(world: EksWorld) -> None:
    asked = {
        "version": "1.34",
        "accessConfig": {
            "authenticationMode": "API_AND_CONFIG_MAP",
            "bootstrapClusterCreatorAdminPermissions": False,
        },
        "upgradePolicy": {"supportType": "STANDARD"},
        "logging": {"clusterLogging": [{"types": ["audit", "api"], "enabled": True}]},
        "encryptionConfig": [
            {"resources": ["secrets"], "provider": {"keyArn": "arn:aws:kms:eu-central-1:1:key/k"}}
        ],
        "kubernetesNetworkConfig": {"serviceIpv4Cidr": "10.100.0.0/16"},
        "tags": {"team": "data"},
        "zonalShiftConfig": {"enabled": True},
        "deletionProtection": False,
    }
    name = world.create_cluster(**asked)["name"]
    cluster = world.eks.describe_cluster(name=name)["cluster"]

    for field in ("version", "upgradePolicy", "encryptionConfig", "tags", "accessConfig"):
        assert cluster[field] == asked[field]
    assert cluster["zonalShiftConfig"] == {"enabled": True}
    assert cluster["kubernetesNetworkConfig"]["serviceIpv4Cidr"] == "10.100.0.0/16"
    on, off = cluster["logging"]["clusterLogging"]
    assert (on["enabled"], set(on["types"])) == (True, {"api", "audit"})
    assert (off["enabled"], len(off["types"])) == (False, 3)
    assert cluster["status"] == "ACTIVE"


def test_every_cluster_is_the_local_api_server(world: EksWorld) -> None:
    name = world.create_cluster()["name"]
    cluster = world.eks.describe_cluster(name=name)["cluster"]
    assert cluster["endpoint"] == EKS_ENDPOINT
    assert base64.b64decode(cluster["certificateAuthority"]["data"]).decode() == EKS_CA
    assert cluster["identity"]["oidc"]["issuer"] == EKS_ISSUER


def test_the_vpc_config_is_completed_as_on_aws(world: EksWorld) -> None:
    name = world.create_cluster()["name"]
    vpc = world.eks.describe_cluster(name=name)["cluster"]["resourcesVpcConfig"]
    assert vpc["vpcId"] == world.vpc
    assert (vpc["endpointPublicAccess"], vpc["endpointPrivateAccess"]) == (True, False)
    assert vpc["publicAccessCidrs"] == ["0.0.0.0/0"]
    groups = world.aws.client("ec2").describe_security_groups(
        GroupIds=[vpc["clusterSecurityGroupId"]]
    )["SecurityGroups"]
    assert groups[0]["VpcId"] == world.vpc


UPDATES = {
    "endpoint": (
        {"resourcesVpcConfig": {"endpointPublicAccess": False, "endpointPrivateAccess": True}},
        "EndpointAccessUpdate",
        lambda c: c["resourcesVpcConfig"]["endpointPublicAccess"] is False,
    ),
    "logging": (
        {"logging": {"clusterLogging": [{"types": ["audit"], "enabled": True}]}},
        "LoggingUpdate",
        lambda c: c["logging"]["clusterLogging"][0] == {"types": ["audit"], "enabled": True},
    ),
    "upgrade policy": (
        {"upgradePolicy": {"supportType": "STANDARD"}},
        "UpgradePolicyUpdate",
        lambda c: c["upgradePolicy"] == {"supportType": "STANDARD"},
    ),
    "deletion protection": (
        {"deletionProtection": True},
        "DeletionProtectionUpdate",
        lambda c: c["deletionProtection"] is True,
    ),
    "zonal shift": (
        {"zonalShiftConfig": {"enabled": True}},
        "ConfigUpdate",
        lambda c: c["zonalShiftConfig"] == {"enabled": True},
    ),
}


@pytest.mark.parametrize(("change", "kind", "holds"), UPDATES.values(), ids=UPDATES.keys())
def test_a_cluster_changes_in_place(world: EksWorld, change, kind, holds) -> None:
    name = world.create_cluster()["name"]
    update = world.eks.update_cluster_config(name=name, **change)["update"]
    seen = world.eks.describe_update(name=name, updateId=update["id"])["update"]
    assert (seen["type"], seen["status"], seen["errors"]) == (kind, "Successful", [])
    assert holds(world.eks.describe_cluster(name=name)["cluster"])


SUPPORTED = {
    "the day before standard support ends": ("1.34", date(2026, 12, 1), Support.STANDARD),
    "the first day of extended support": ("1.34", date(2026, 12, 2), Support.EXTENDED),
    "the last day of extended support": ("1.34", date(2027, 12, 1), Support.EXTENDED),
    "after extended support": ("1.34", date(2027, 12, 2), None),
    "before EKS had it": ("1.35", date(2026, 1, 26), None),
}


@pytest.mark.parametrize(("version", "day", "support"), SUPPORTED.values(), ids=SUPPORTED.keys())
def test_a_version_is_accepted_with_the_support_that_it_has_on_the_day(
    version: str, day: date, support: Support | None
) -> None:
    assert accepted(lambda: checked_version(version, day)) is (support is not None)
    standard = accepted(lambda: checked_support(version, "STANDARD", day))
    assert standard is (support is Support.STANDARD)


def accepted(check: Callable[[], object]) -> bool:
    try:
        check()
    except InvalidParameterException:
        return False
    return True


def test_standard_support_is_refused_for_a_version_that_has_left_it(world: EksWorld) -> None:
    policy = {"upgradePolicy": {"supportType": "STANDARD"}}
    with pytest.raises(ClientError, match="extended support"):
        world.create_cluster(version="1.33", **policy)
    name = world.create_cluster(version="1.33")["name"]
    with pytest.raises(ClientError, match="extended support"):
        world.eks.update_cluster_config(name=name, **policy)


def test_versions_are_described_with_their_dates(world: EksWorld) -> None:
    offered = world.eks.describe_cluster_versions()["clusterVersions"]
    assert [each["clusterVersion"] for each in offered][:2] == ["1.37", "1.36"]
    assert all(each["versionStatus"] != "UNSUPPORTED" for each in offered)
    (old,) = world.eks.describe_cluster_versions(clusterVersions=["1.33"])["clusterVersions"]
    assert (old["clusterVersion"], old["versionStatus"]) == ("1.33", "EXTENDED_SUPPORT")
    assert old["endOfStandardSupportDate"].date() == date(2026, 7, 29)


def test_builds_of_an_addon_are_described_for_a_version(world: EksWorld) -> None:
    asked = {"kubernetesVersion": "1.35", "addonName": "coredns"}
    (addon,) = world.eks.describe_addon_versions(**asked)["addons"]
    (build,) = addon["addonVersions"]
    assert build["addonVersion"] == ADDON_VERSIONS["1.35"][Addon.COREDNS]
    assert build["compatibilities"][0]["clusterVersion"] == "1.35"


def test_a_version_moves_up_by_one_minor(world: EksWorld) -> None:
    name = world.create_cluster(version="1.33")["name"]
    world.eks.update_cluster_version(name=name, version="1.34")
    assert world.eks.describe_cluster(name=name)["cluster"]["version"] == "1.34"
    with pytest.raises(ClientError, match="minor version update"):
        world.eks.update_cluster_version(name=name, version="1.33")


def test_a_request_that_aws_refuses_is_refused(world: EksWorld) -> None:
    refused = {
        "unsupported Kubernetes version": {"version": "9.99"},
        "at least two different AZs": {"resourcesVpcConfig": {"subnetIds": world.subnets[:1]}},
        "does not exist": {"roleArn": world.role + "-not"},
        "subnet ID": {"resourcesVpcConfig": {"subnetIds": ["subnet-1", "subnet-2"]}},
    }
    for message, request in refused.items():
        with pytest.raises(ClientError, match=message):
            world.create_cluster(**request)


def test_a_zone_that_is_closed_to_eks_is_refused(aws: LocalAws, world: EksWorld) -> None:
    """us-east-1e is use1-az3 in this account."""
    ec2, eks = (aws.client(service, region="us-east-1") for service in ("ec2", "eks"))
    vpc = ec2.create_vpc(CidrBlock="10.8.0.0/16")["Vpc"]["VpcId"]
    subnets = [
        ec2.create_subnet(
            VpcId=vpc, CidrBlock=f"10.8.{index}.0/24", AvailabilityZone=f"us-east-1{letter}"
        )["Subnet"]["SubnetId"]
        for index, letter in enumerate("ae")
    ]
    with pytest.raises(ClientError, match="because us-east-1e, the targeted") as refused:
        world.create_cluster(eks, resourcesVpcConfig={"subnetIds": subnets})
    assert refused.value.response["Error"]["Code"] == "UnsupportedAvailabilityZoneException"


def test_a_control_plane_gets_other_subnets_only_in_its_zones(world: EksWorld) -> None:
    name, ec2 = world.create_cluster()["name"], world.aws.client("ec2")
    region = ec2.meta.region_name
    in_b, in_c = (
        ec2.create_subnet(
            VpcId=world.vpc, CidrBlock=f"10.9.{index}.0/24", AvailabilityZone=region + letter
        )["Subnet"]["SubnetId"]
        for index, letter in enumerate("bc", start=200)
    )
    for refused in ([*world.subnets, in_c], [world.subnets[0], in_c]):
        with pytest.raises(ClientError, match=f"exact set of AZs '{region}a,{region}b'"):
            world.eks.update_cluster_config(name=name, resourcesVpcConfig={"subnetIds": refused})
    moved = [world.subnets[0], in_b]
    world.eks.update_cluster_config(name=name, resourcesVpcConfig={"subnetIds": moved})
    cluster = world.eks.describe_cluster(name=name)["cluster"]
    assert cluster["resourcesVpcConfig"]["subnetIds"] == moved


def test_a_private_network_is_refused_at_the_public_address(world: EksWorld) -> None:
    """https://github.com/search?q=%22not+allowed+in+publicAccessCidrs%22&type=code quotes it."""
    config = {"subnetIds": world.subnets, "publicAccessCidrs": ["10.1.0.0/24"]}
    with pytest.raises(ClientError, match=r"not allowed in publicAccessCidrs: \[10.1.0.0/24\]"):
        world.create_cluster(resourcesVpcConfig=config)


def test_two_subjects_in_one_update_are_refused(world: EksWorld) -> None:
    name = world.create_cluster()["name"]
    with pytest.raises(ClientError, match="Only one type of update"):
        world.eks.update_cluster_config(
            name=name, deletionProtection=True, upgradePolicy={"supportType": "STANDARD"}
        )


def test_nothing_is_left_of_a_deleted_cluster(world: EksWorld) -> None:
    cluster = world.create_cluster()
    world.eks.delete_cluster(name=cluster["name"])
    with pytest.raises(world.eks.exceptions.ResourceNotFoundException):
        world.eks.describe_cluster(name=cluster["name"])
    with pytest.raises(ClientError, match="does not exist"):
        world.aws.client("ec2").describe_security_groups(
            GroupIds=[cluster["resourcesVpcConfig"]["clusterSecurityGroupId"]]
        )


def test_tags_change(world: EksWorld) -> None:
    arn = world.create_cluster(tags={"a": "1", "b": "2"})["arn"]
    world.eks.tag_resource(resourceArn=arn, tags={"b": "3", "c": "4"})
    world.eks.untag_resource(resourceArn=arn, tagKeys=["a"])
    assert world.eks.list_tags_for_resource(resourceArn=arn)["tags"] == {"b": "3", "c": "4"}


def test_encryption_is_added_once(world: EksWorld) -> None:
    name = world.create_cluster()["name"]
    config = [{"resources": ["secrets"], "provider": {"keyArn": "arn:aws:kms:x:1:key/k"}}]
    world.eks.associate_encryption_config(clusterName=name, encryptionConfig=config)
    assert world.eks.describe_cluster(name=name)["cluster"]["encryptionConfig"] == config
    with pytest.raises(ClientError, match="already enabled"):
        world.eks.associate_encryption_config(clusterName=name, encryptionConfig=config)
