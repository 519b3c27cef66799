"""Inputs that the official plugin refuses before it asks AWS, so that a preview shows them.

The rules are those of its resource types' schemas (hashicorp/terraform-provider-aws,
internal/service), for the types and properties that this plugin has.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Final

from clickhouse_byoc.local.plugins.aws.accepted import (
    Check,
    arn,
    at_least,
    between,
    enum,
    json_document,
    length,
    network,
    network_v6,
    one_of,
    policy,
    text,
)
from clickhouse_byoc.local.plugins.schema import Failure
from clickhouse_byoc.local.plugins.values import UNKNOWN, PropertyPath, Props, path_text

CLUSTER_NAME = text(r"[0-9A-Za-z][0-9A-Za-z_-]*", 100, "letters, digits, - and _")
RETENTION = one_of(
    *(0, 1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557),
    *(2922, 3288, 3653),
)
IAM_CHARACTERS = "letters, digits and +=,.@-_"
DESCRIPTION = length(0, 255)
RULE_NETWORKS: Mapping[str, Check] = {"cidrIpv4": network(), "cidrIpv6": network_v6}
BLOCK_NETWORKS: Mapping[str, Check] = {
    "cidrBlocks": network(),
    "ipv6CidrBlocks": network_v6,
    "fromPort": between(-1, 65535),
    "toPort": between(-1, 65535),
}

RULES: Final[Mapping[str, Mapping[str, Check]]] = {
    "aws:cloudwatch/logGroup:LogGroup": {
        "logGroupClass": enum("logs", "LogGroupClass"),
        "name": text(r"[\w./#-]+", 512, "letters, digits and _-/.#"),
        "retentionInDays": RETENTION,
    },
    "aws:ec2/eip:Eip": {"domain": enum("ec2", "DomainType")},
    "aws:ec2/flowLog:FlowLog": {
        "iamRoleArn": arn,
        "logDestination": arn,
        "logDestinationType": enum("ec2", "LogDestinationType"),
        "maxAggregationInterval": one_of(60, 600),
        "trafficType": enum("ec2", "TrafficType"),
    },
    "aws:ec2/launchTemplate:LaunchTemplate": {
        "blockDeviceMappings.ebs.kmsKeyId": arn,
        "blockDeviceMappings.ebs.volumeType": enum("ec2", "VolumeType"),
        "description": DESCRIPTION,
        "iamInstanceProfile.arn": arn,
        "metadataOptions.httpEndpoint": enum("ec2", "InstanceMetadataEndpointState"),
        "metadataOptions.httpPutResponseHopLimit": between(1, 64),
        "metadataOptions.httpTokens": enum("ec2", "HttpTokensState"),
        "tagSpecifications.resourceType": enum("ec2", "ResourceType"),
    },
    "aws:ec2/natGateway:NatGateway": {"connectivityType": enum("ec2", "ConnectivityType")},
    "aws:ec2/route:Route": {
        "destinationCidrBlock": network(),
        "destinationIpv6CidrBlock": network_v6,
    },
    "aws:ec2/securityGroup:SecurityGroup": {
        "description": DESCRIPTION,
        "name": length(0, 255),
        **{
            f"{way}.{name}": BLOCK_NETWORKS[name]
            for way in ("ingress", "egress")
            for name in ("cidrBlocks", "ipv6CidrBlocks")
        },
    },
    "aws:ec2/securityGroupRule:SecurityGroupRule": {
        **BLOCK_NETWORKS,
        "type": one_of("egress", "ingress"),
    },
    "aws:ec2/subnet:Subnet": {"cidrBlock": network(), "ipv6CidrBlock": network_v6},
    "aws:ec2/vpc:Vpc": {
        "cidrBlock": network(16, 28),
        "instanceTenancy": one_of("default", "dedicated"),
    },
    "aws:ec2/vpcEndpoint:VpcEndpoint": {
        "ipAddressType": enum("ec2", "IpAddressType"),
        "policy": json_document,
        "vpcEndpointType": enum("ec2", "VpcEndpointType"),
    },
    "aws:eks/accessEntry:AccessEntry": {"clusterName": CLUSTER_NAME, "principalArn": arn},
    "aws:eks/accessPolicyAssociation:AccessPolicyAssociation": {
        "accessScope.type": enum("eks", "AccessScopeType"),
        "policyArn": arn,
        "principalArn": arn,
    },
    "aws:eks/addon:Addon": {
        "clusterName": CLUSTER_NAME,
        "podIdentityAssociations.roleArn": arn,
        "resolveConflictsOnCreate": one_of("NONE", "OVERWRITE"),
        "resolveConflictsOnUpdate": enum("eks", "ResolveConflicts"),
        "serviceAccountRoleArn": arn,
    },
    "aws:eks/cluster:Cluster": {
        "accessConfig.authenticationMode": enum("eks", "AuthenticationMode"),
        "enabledClusterLogTypes": enum("eks", "LogType"),
        "encryptionConfig.resources": one_of("secrets"),
        "kubernetesNetworkConfig.ipFamily": enum("eks", "IpFamily"),
        "kubernetesNetworkConfig.serviceIpv4Cidr": network(12, 24),
        "name": CLUSTER_NAME,
        "roleArn": arn,
        "upgradePolicy.supportType": enum("eks", "SupportType"),
        "vpcConfig.publicAccessCidrs": network(),
    },
    "aws:eks/nodeGroup:NodeGroup": {
        "amiType": enum("eks", "AMITypes"),
        "capacityType": enum("eks", "CapacityTypes"),
        "clusterName": CLUSTER_NAME,
        "launchTemplate.version": length(1, 255),
        "nodeGroupName": length(0, 63),
        "scalingConfig.desiredSize": at_least(0),
        "scalingConfig.maxSize": at_least(1),
        "scalingConfig.minSize": at_least(0),
        "taints.effect": enum("eks", "TaintEffect"),
        "taints.key": length(1, 63),
        "taints.value": length(0, 63),
        "updateConfig.maxUnavailable": between(1, 100),
        "updateConfig.maxUnavailablePercentage": between(1, 100),
        "updateConfig.updateStrategy": enum("eks", "NodegroupUpdateStrategies"),
    },
    "aws:eks/podIdentityAssociation:PodIdentityAssociation": {
        "roleArn": arn,
        "targetRoleArn": arn,
    },
    "aws:iam/policy:Policy": {
        "name": text(r"[\w+=,.@-]+", 128, IAM_CHARACTERS),
        "policy": policy,
    },
    "aws:iam/role:Role": {
        "assumeRolePolicy": policy,
        "description": length(0, 1000),
        "managedPolicyArns": arn,
        "maxSessionDuration": between(3600, 43200),
        "name": text(r"[\w+=,.@-]+", 64, IAM_CHARACTERS),
        "permissionsBoundary": arn,
    },
    "aws:iam/rolePolicy:RolePolicy": {
        "name": text(r"[\w+=,.@-]+", 128, IAM_CHARACTERS),
        "policy": policy,
    },
    "aws:iam/rolePolicyAttachment:RolePolicyAttachment": {"policyArn": arn},
    "aws:kms/alias:Alias": {
        "name": text(r"alias/(?!aws/)[\w/-]+", 256, "alias/ (not alias/aws/), letters, digits, /_-")
    },
    "aws:kms/key:Key": {
        "customerMasterKeySpec": enum("kms", "CustomerMasterKeySpec"),
        "deletionWindowInDays": between(7, 30),
        "description": length(0, 8192),
        "keyUsage": enum("kms", "KeyUsageType"),
        "policy": json_document,
        "rotationPeriodInDays": between(90, 2560),
    },
    "aws:s3/bucket:Bucket": {"bucket": length(0, 63)},
    "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration": {
        "rules.status": enum("s3", "ExpirationStatus"),
        "rules.transitions.storageClass": enum("s3", "TransitionStorageClass"),
        "rules.noncurrentVersionTransitions.storageClass": enum("s3", "TransitionStorageClass"),
    },
    "aws:s3/bucketObjectLockConfiguration:BucketObjectLockConfiguration": {
        "rule.defaultRetention.days": at_least(1),
        "rule.defaultRetention.mode": enum("s3", "ObjectLockRetentionMode"),
        "rule.defaultRetention.years": at_least(1),
    },
    "aws:s3/bucketOwnershipControls:BucketOwnershipControls": {
        "rule.objectOwnership": enum("s3", "ObjectOwnership")
    },
    "aws:s3/bucketPolicy:BucketPolicy": {"policy": json_document},
    "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration": {
        "rules.applyServerSideEncryptionByDefault.sseAlgorithm": enum("s3", "ServerSideEncryption")
    },
    "aws:s3/bucketVersioning:BucketVersioning": {
        "versioningConfiguration.mfaDelete": enum("s3", "MFADelete"),
        "versioningConfiguration.status": one_of("Enabled", "Suspended", "Disabled"),
    },
    "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule": RULE_NETWORKS,
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": RULE_NETWORKS,
}


def validation_failures(type_: str, inputs: Props) -> Iterator[Failure]:
    """What the official plugin would refuse; a value that is not known yet is not judged."""
    current = type_.replace("V2", "")  # as SDK 6 calls some types of S3
    for path, check in RULES.get(current, {}).items():
        for place, value in values_at(inputs, path.split("."), ()):
            if reason := check(value):
                yield Failure(property=path_text(place), reason=reason)


def values_at(
    holder: Any, names: list[str], place: PropertyPath
) -> Iterator[tuple[PropertyPath, Any]]:
    """Yields the known values below `holder`, and each item of a list separately."""
    if holder is UNKNOWN or holder is None:
        return
    if isinstance(holder, list):
        for index, item in enumerate(holder):
            yield from values_at(item, names, (*place, index))
    elif not names:
        yield place, holder
    elif isinstance(holder, Mapping) and names[0] in holder:
        yield from values_at(holder[names[0]], names[1:], (*place, names[0]))
