"""Nodes pull the images of the platform and of the scratch warehouse."""

from __future__ import annotations

from collections.abc import Sequence

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import APP_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.operations.cluster import EVERYWHERE, POD
from clickhouse_byoc.operations.deployments.cluster_state import PART_OF
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.checks.start import (
    IMAGES,
    PULL_FAILURES,
    containers_of,
    waiting_state,
)
from clickhouse_byoc.operations.verification.results import Verdict, failed, not_checked, ok
from clickhouse_byoc.operations.verification.scratch import Scratch
from clickhouse_byoc.warehouses.manifests.parts import SERVER_APP


def observe_images(scratch: Scratch) -> list[Document]:
    pods = scratch.cluster.list(POD, EVERYWHERE, labels=PART_OF)
    own = (None, scratch.name)
    return [pod for pod in pods if pod["metadata"]["labels"].get(WAREHOUSE_LABEL) in own]


def judge_images(pods: Sequence[Document]) -> Verdict:
    containers = [each for pod in pods for each in containers_of(pod)]
    refused = [each for each in containers if waiting_state(each).get("reason") in PULL_FAILURES]
    if refused:
        names = ", ".join(sorted({each["image"] for each in refused}))
        why = waiting_state(refused[0]).get("message") or waiting_state(refused[0])["reason"]
        return failed(f"Nodes cannot pull {names}: {why}", IMAGES)
    pulled = {each["image"] for each in containers if each.get("imageID")}
    unstarted = {app_of(pod) for pod in pods} | {SERVER_APP}
    unstarted -= {app_of(pod) for pod in pods if has_images(pod)}
    if unstarted:
        return not_checked(
            f"No node has pulled the images of {', '.join(sorted(unstarted))} yet.",
            "`byoc status` shows what their pods wait for.",
        )
    return ok(f"Nodes have pulled {len(pulled)} images for {len(pods)} pods.")


def app_of(pod: Document) -> str:
    return str(pod["metadata"]["labels"].get(APP_LABEL, pod["metadata"]["name"]))


def has_images(pod: Document) -> bool:
    containers = containers_of(pod)
    return bool(containers) and all(each.get("imageID") for each in containers)


IMAGE_PULLS = Check(
    name="images",
    observe=observe_images,
    judge=judge_images,
    remedy=IMAGES,
    needs=(),
    obstacle=lambda site: "A local cloud pulls no images." if site.is_local else "",
)
