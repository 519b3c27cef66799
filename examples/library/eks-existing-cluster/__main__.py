"""Buckets, a warehouse, monitoring and a Tailscale router, in an EKS cluster that you have."""

import pulumi
import pulumi_aws

from clickhouse_byoc import aws, kubernetes

NAME, REGION = "acme", "us-east-1"
METRICS_DAYS = 395

config = pulumi.Config()
scope = aws.Scope(name=NAME, region=REGION, account=config.require("account"))
tags = aws.Tags(deployment=NAME)
provider = pulumi_aws.Provider("company", region=REGION, allowed_account_ids=[scope.account])
in_account = pulumi.ResourceOptions(provider=provider)

keys = aws.Encryption(
    "keys",
    aws.EncryptionArgs(
        scope=scope, tags=tags, purposes=frozenset({aws.KeyPurpose.BUCKETS}), protect_keys=True
    ),
    in_account,
)
buckets = aws.Storage(
    "buckets",
    aws.StorageArgs(
        scope=scope,
        tags=tags,
        key_arn=keys.key_arns[aws.KeyPurpose.BUCKETS],
        removal=aws.Removal.GUARDED,
        versioned=True,
        leftovers=aws.Lifecycle(incomplete_upload_days=7, noncurrent_days=7),
        backup_days=None,  # the controller deletes old backups
        metrics_days=METRICS_DAYS,
    ),
    in_account,
)
roles = aws.BucketRoles(
    "roles",
    aws.BucketRolesArgs(
        scope=scope, tags=tags, cluster_name=config.require("cluster"), long_term_metrics=True
    ),
    in_account,
)

byoc = kubernetes.Deployment(
    NAME,
    kubernetes.DeploymentArgs(
        cluster={
            "context": config.require("context"),
            "storage_class": config.require("storageClass"),
        },
        storage={
            "region": REGION,
            "data_bucket": buckets.bucket_names[aws.BucketPurpose.DATA],
            "backup_bucket": buckets.bucket_names[aws.BucketPurpose.BACKUP],
            "monitoring_bucket": buckets.bucket_names[aws.BucketPurpose.MONITORING],
            "pod_identities": roles.pod_identities,
        },
        monitoring={"long_term": True},
        retention={"metrics_days": METRICS_DAYS},
        tailscale={
            "enabled": True,
            "auth_key": config.require_secret("tailscaleKey"),
            "routes": [config.require("serviceCidr")],
        },
        platform={"images": {"control": config.require("controlImage")}},
    ),
    # Pods that start before their identity exists get no credentials.
    pulumi.ResourceOptions(depends_on=[buckets, roles]),
)
sales = kubernetes.Warehouse("sales", kubernetes.WarehouseArgs(deployment=byoc))
kubernetes.Service("ingest", kubernetes.ServiceArgs(warehouse=sales, role="primary"))
