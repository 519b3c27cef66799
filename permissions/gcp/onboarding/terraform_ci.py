"""The pipelines' part of the Terraform configuration."""

from typing import Any

from clickhouse_byoc.permissions.gcp.ci import (
    DECRYPTION,
    FEDERATION,
    TOKEN_SERVICE,
    YES,
    CiAccount,
    Pipelines,
    attribute,
    bucket_grants,
    federation,
)
from clickhouse_byoc.permissions.gcp.names import Scope

POOL = "${google_iam_workload_identity_pool.ci.name}"
"""The name contains the project number, as principals require."""
PROVIDER = "${google_iam_workload_identity_pool_provider.ci.name}"
Resources = dict[str, dict[str, Any]]


def pipeline_resources(pipelines: Pipelines, scope: Scope) -> Resources:
    """Returns the resources, keyed by type and name."""
    wanted, project = federation(pipelines, scope), {"project": scope.project}
    found: Resources = {
        "google_project_service": {
            "sts": {**project, "service": TOKEN_SERVICE, "disable_on_destroy": False}
        },
        "google_iam_workload_identity_pool": {
            "ci": {
                **project,
                "workload_identity_pool_id": wanted.pool,
                "display_name": f"{scope.name}: pipelines",
            }
        },
        "google_iam_workload_identity_pool_provider": {
            "ci": {
                **project,
                "workload_identity_pool_id": (
                    "${google_iam_workload_identity_pool.ci.workload_identity_pool_id}"
                ),
                "workload_identity_pool_provider_id": wanted.provider,
                "attribute_mapping": wanted.mapping,
                "attribute_condition": wanted.condition,
                "oidc": {"issuer_uri": wanted.issuer},
            }
        },
        "google_service_account_iam_member": {},
        "google_storage_bucket_iam_member": {},
    }
    for account in CiAccount:
        key = scope.account_id(account.value).replace("-", "_")
        member = f"${{google_service_account.{key}.member}}"
        found["google_service_account_iam_member"][f"{key}_jobs"] = {
            "service_account_id": f"${{google_service_account.{key}.name}}",
            "role": FEDERATION,
            "member": f"principalSet://iam.googleapis.com/{POOL}/{attribute(account)}/{YES}",
            "depends_on": ["google_iam_workload_identity_pool_provider.ci"],
        }
        for grant in bucket_grants(account, pipelines):
            name = f"{key}_{grant.role.rpartition('.')[2]}"
            found["google_storage_bucket_iam_member"][name] = {
                "bucket": pipelines.state_bucket,
                "role": grant.role,
                "member": member,
                **({"condition": grant.condition.document} if grant.condition else {}),
            }
        if pipelines.secrets_key:
            found.setdefault("google_kms_crypto_key_iam_member", {})[key] = {
                "crypto_key_id": pipelines.secrets_key,
                "role": DECRYPTION,
                "member": member,
            }
    return found
