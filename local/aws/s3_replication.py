"""Returns a bucket's replication as it was set. moto stores every field but returns only half."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from moto.core.responses import ActionResult
from moto.s3.exceptions import ReplicationConfigurationNotFoundError
from moto.s3.responses import S3Response

RULE_FIELDS = (
    *("ID", "Status", "Destination", "SourceSelectionCriteria", "DeleteMarkerReplication"),
    "ExistingObjectReplication",
)


def rule_document(rule: Mapping[str, Any]) -> dict[str, Any]:
    kept = {name: rule[name] for name in RULE_FIELDS if rule.get(name)}
    return {
        "Filter": rule.get("Filter") or {"Prefix": ""},
        "Priority": int(rule["Priority"]),
        **kept,
    }


def get_bucket_replication(response: S3Response) -> Any:
    response.data["Action"] = "GetBucketReplication"
    found: Any = response.backend.get_bucket_replication(response.bucket_name)
    if not found:
        raise ReplicationConfigurationNotFoundError(bucket_name=response.bucket_name)
    rules = [rule_document(rule) for rule in found["Rule"]]
    return response.serialized(
        ActionResult({"ReplicationConfiguration": {"Role": found["Role"], "Rules": rules}})
    )


def install() -> None:
    S3Response.get_bucket_replication = get_bucket_replication  # type: ignore[method-assign, assignment]
