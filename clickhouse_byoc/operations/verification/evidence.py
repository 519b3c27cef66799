"""What a maintainer needs to understand a run, without secrets or anything of other warehouses."""

from __future__ import annotations

import base64
import json
import platform
import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from importlib.metadata import version
from typing import Any

from clickhouse_byoc.common import redaction
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import APP_LABEL, NAMESPACE, WAREHOUSE_LABEL
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import EVENT, EVERYWHERE, NODE, POD, SECRET
from clickhouse_byoc.operations.deployments.cluster_state import PART_OF, node_view
from clickhouse_byoc.operations.redaction import MASK, redact
from clickhouse_byoc.operations.verification.checks.start import containers_of
from clickhouse_byoc.operations.verification.ownership import find_owned
from clickhouse_byoc.operations.verification.scratch import Scratch

MAX_LOG_LINES, SEARCHED_LOG_LINES, MAX_LINE_CHARACTERS = 300, 5_000, 2_000
SHARED_LOGS = ("controller", "activator")
"""These also log about other warehouses, so only lines that name the run are kept."""
IDENTIFYING_OUTPUTS = (
    "data_bucket",
    "backup_bucket",
    "monitoring_bucket",
    "tde_key_arn",
    "account",
)
MIN_MASKED_CHARACTERS = 6


@dataclass(frozen=True, kw_only=True)
class Evidence:
    sections: Mapping[str, Any] = field(default_factory=dict)
    masks: Mapping[str, str] = field(default_factory=dict, repr=False)
    """Values that must not appear in a report, and their replacements."""


def collect_evidence(scratch: Scratch) -> Evidence:
    """A section that cannot be read has the error instead."""
    readers: dict[str, Callable[[Scratch], Any]] = {
        "versions": read_versions,
        "nodes": read_nodes,
        "objects": read_objects,
        "pods": lambda scratch: [pod_summary(pod) for pod in relevant_pods(scratch)],
        "events": read_events,
        "logs": read_logs,
    }
    sections = {}
    for name, read in readers.items():
        try:
            sections[name] = read(scratch)
        except OperationError as error:
            sections[name] = error.problem
    try:
        secrets = read_secrets(scratch)
    except OperationError as error:
        secrets, sections["logs"] = {}, f"Left out, because secrets are unknown: {error.problem}"
    addresses = dict.fromkeys(scratch.own_addresses, "[caller]")
    return Evidence(sections=sections, masks=secrets | addresses)


def read_versions(scratch: Scratch) -> Document:
    site = scratch.site
    return {
        "byoc": version("clickhouse-byoc"),
        "python": platform.python_version(),
        "system": f"{platform.system()} {platform.machine()}",
        "kubernetes": scratch.cluster.version(),
        "cloud": site.cloud.name,
        "region": site.facts.get("region"),
        "nodes": site.nodes,
        **{key: value for key, value in site.facts.items() if key.startswith("image_")},
    }


def read_nodes(scratch: Scratch) -> list[Document]:
    return [
        vars(node_view(node)) | {"allocatable": (node.get("status") or {}).get("allocatable")}
        for node in scratch.cluster.list(NODE)
    ]


def read_objects(scratch: Scratch) -> Document:
    return {
        str(each): {key: each.document.get(key) for key in ("spec", "status")}
        for each in find_owned(scratch.cluster, scratch.name)
    }


def relevant_pods(scratch: Scratch) -> list[Document]:
    own = (None, scratch.name, scratch.restored_name)
    pods = scratch.cluster.list(POD, EVERYWHERE, labels=PART_OF)
    return [pod for pod in pods if pod["metadata"]["labels"].get(WAREHOUSE_LABEL) in own]


def pod_summary(pod: Document) -> Document:
    """Omits the pod's spec, which has the arguments and variables of its programs."""
    kept = ("name", "image", "imageID", "ready", "restartCount", "state")
    return {
        "name": f"{pod['metadata']['namespace']}/{pod['metadata']['name']}",
        "node": pod["spec"].get("nodeName"),
        "conditions": (pod.get("status") or {}).get("conditions"),
        "containers": [{key: each.get(key) for key in kept} for each in containers_of(pod)],
    }


def read_events(scratch: Scratch) -> list[Document]:
    """Returns all events of the run's objects, and the warnings in the platform's namespaces."""
    return [
        {
            "time": event.get("lastTimestamp") or event.get("eventTime"),
            "object": f"{about.get('kind')} {about.get('name')}",
            **{key: event.get(key) for key in ("type", "reason", "message", "count")},
        }
        for event in scratch.cluster.list(EVENT, EVERYWHERE)
        for about in [event["involvedObject"]]
        if scratch.name in about.get("name", "")
        or (event.get("type") == "Warning" and about.get("namespace", "").startswith("byoc-"))
    ]


def read_logs(scratch: Scratch) -> dict[str, list[str]]:
    logs = {}
    for pod in relevant_pods(scratch):
        meta = pod["metadata"]
        is_own = WAREHOUSE_LABEL in meta["labels"]
        if not is_own and meta["labels"].get(APP_LABEL) not in SHARED_LOGS:
            continue
        for container in containers_of(pod):
            with suppress(OperationError):  # it has no log before its first start
                lines = scratch.cluster.logs(
                    meta["name"],
                    meta["namespace"],
                    container=container["name"],
                    tail=MAX_LOG_LINES if is_own else SEARCHED_LOG_LINES,
                    follow=False,
                )
                kept = [line for line in lines if is_own or scratch.name in line]
                logs[f"{meta['name']}/{container['name']}"] = kept[-MAX_LOG_LINES:]
    return logs


def read_secrets(scratch: Scratch) -> dict[str, str]:
    values: list[str] = []
    for warehouse in (scratch.name, scratch.restored_name):
        secret = scratch.cluster.find(SECRET, f"{warehouse}-credentials", NAMESPACE) or {}
        held = (secret.get("data") or {}).values()
        values += [base64.b64decode(each).decode(errors="replace") for each in held]
    return dict.fromkeys(values, MASK)


def report_text(
    summary: Document, evidence: Evidence, facts: Mapping[str, str], environment: Mapping[str, str]
) -> str:
    """Returns JSON. Texts are redacted first, as quoting would hide secrets from the patterns."""
    domain = facts.get("host_pattern", "").partition(".")[2]
    masks = {facts.get(key, ""): f"[{key}]" for key in IDENTIFYING_OUTPUTS} | {domain: "[domain]"}
    masks |= evidence.masks
    hidden = sorted((v for v in masks if len(v) >= MIN_MASKED_CHARACTERS), key=len, reverse=True)
    pattern = re.compile("|".join(map(re.escape, hidden)) or "(?!)")

    def redact_value(value: Any) -> Any:
        if isinstance(value, Mapping):
            return {key: redact_value(each) for key, each in value.items()}
        if isinstance(value, list | tuple):
            return [redact_value(each) for each in value]
        if not isinstance(value, str):
            return value
        text = pattern.sub(lambda found: masks[found[0]], value)
        return redaction.redacted(redact(text, environment))[:MAX_LINE_CHARACTERS]

    return json.dumps(redact_value({**summary, **evidence.sections}), indent=1, default=str) + "\n"
