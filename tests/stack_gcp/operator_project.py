"""The operator's project, with a topic and a service account as docs/data-flows.md describes."""

from __future__ import annotations

import base64
import json
from functools import partial

from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT
from clickhouse_byoc.local.google_cloud import as_owner
from clickhouse_byoc.local.instance import Instance

PROJECT = "acme-operations"
TOPIC, SUBSCRIPTION = f"projects/{PROJECT}/topics/state", f"projects/{PROJECT}/subscriptions/state"
WRITER = f"state-writer@{PROJECT}.iam.gserviceaccount.com"
EXPORTER = f"{DEFAULT_PROJECT}.svc.id.goog[byoc-system/state-exporter]"


def create(instance: Instance) -> None:
    call, accounts = partial(as_owner, instance), f"iam/v1/projects/{PROJECT}/serviceAccounts"
    services = [f"{name}.googleapis.com" for name in ("iam", "iamcredentials", "pubsub")]
    call("POST", "cloudresourcemanager/v1/projects", {"projectId": PROJECT})
    call(
        "POST", f"serviceusage/v1/projects/{PROJECT}/services:batchEnable", {"serviceIds": services}
    )
    call("POST", accounts, {"accountId": WRITER.partition("@")[0]})
    call("PUT", f"pubsub/v1/{TOPIC}", {"name": TOPIC})
    call("PUT", f"pubsub/v1/{SUBSCRIPTION}", {"name": SUBSCRIPTION, "topic": TOPIC})
    for resource, role, member in (
        (f"{accounts}/{WRITER}", "roles/iam.workloadIdentityUser", EXPORTER),
        (f"pubsub/v1/{TOPIC}", "roles/pubsub.publisher", WRITER),
    ):
        binding = {"role": role, "members": [f"serviceAccount:{member}"]}
        call("POST", f"{resource}:setIamPolicy", {"policy": {"bindings": [binding]}})


def reports(instance: Instance) -> list[dict]:
    answer = as_owner(instance, "POST", f"pubsub/v1/{SUBSCRIPTION}:pull", {"maxMessages": 10})
    received = answer.get("receivedMessages", ())
    return [json.loads(base64.b64decode(each["message"]["data"])) for each in received]
