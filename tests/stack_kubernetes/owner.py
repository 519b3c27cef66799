"""The owner of the cluster, who has other things in it."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.local import existing_cluster
from tests.programs import program
from tests.stack.checkout import Checkout, clone

CHANGE_BY_THEMSELVES = ("events", "leases", "componentstatuses")


def checkout_with_genuine_provider(folder: Path) -> Checkout:
    checkout = clone(folder, Cloud.KUBERNETES)
    provider = Path(program("pulumi-resource-kubernetes")).parent
    return replace(checkout, env=checkout.env | {"PATH": f"{provider}:{checkout.env['PATH']}"})


def kubectl(stack: Checkout, *words: str) -> str:
    return existing_cluster.kubectl(stack.instance, *words)


def all_objects(stack: Checkout) -> dict[tuple[str, str, str], dict]:
    """Every object of every kind, without what Kubernetes itself changes."""
    kinds = kubectl(stack, "api-resources", "--verbs=list", "--output=name").split()
    wanted = ",".join(kind for kind in kinds if not kind.startswith(CHANGE_BY_THEMSELVES))
    found = {}
    for each in json.loads(kubectl(stack, "get", wanted, "-A", "--output=json"))["items"]:
        meta = each["metadata"]
        meta.pop("resourceVersion", None)
        each.pop("status", None)
        found[each["kind"], meta.get("namespace", ""), meta["name"]] = each
    return found


def restart_store(stack: Checkout) -> None:
    kubectl(stack, "delete", "pods", "--selector=app=seaweedfs")
    kubectl(stack, "wait", "--for=condition=Ready", "pods", "-l=app=seaweedfs", "--timeout=180s")
