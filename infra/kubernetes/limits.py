"""What a deployment cannot promise in a cluster that it has not created.

`byoc preflight` shows these as warnings, and `byoc status` keeps showing them.
"""

from collections.abc import Iterator, Sequence

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.hosting import TRIAL_WARNING, Hosting
from clickhouse_byoc.infra.kubernetes.nodes import ZONE, usable_nodes, zones_of
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem, warning

CLASSES = "/apis/storage.k8s.io/v1/storageclasses"
MIN_ZONES = MIN_NODES = 3
"""Keeper needs a majority of three members after the loss of one."""
ON_NODE_DISKS = ("rancher.io/local-path", "kubernetes.io/no-provisioner", "openebs.io/local")
"""Well-known provisioners whose volumes are on the disk of one node."""


def node_results(hosting: Hosting, nodes: Sequence[Document]) -> Iterator[CheckResult]:
    if hosting.is_trial:
        yield warning("nodes", "trial", TRIAL_WARNING, "For production, remove byoc:trial")
    usable = usable_nodes(nodes, hosting.workload_nodes)
    zones = zones_of(usable)
    if len(usable) < MIN_NODES:
        found = (
            f"ClickHouse can use only {len(usable)} of the nodes, so the loss of one can stop it"
        )
        yield warning("nodes", "number", found, "Use three or more")
    if len(zones) < MIN_ZONES:
        found = f"The nodes of ClickHouse are in {', '.join(sorted(zones)) or 'no known zone'}"
        right = f"Use nodes with three values of the label {ZONE}"
        yield warning("nodes", "zones", f"{found}, so the loss of a zone can stop it", right)
    else:
        yield ok("nodes", "zones", f"{len(usable)} nodes in {len(zones)} zones")


def storage_class_results(name: str, classes: Sequence[Document]) -> Iterator[CheckResult]:
    by_name = {each["metadata"]["name"]: each for each in classes}
    area, subject, found = "volumes", f"storage class {name}", by_name.get(name)
    if found is None:
        right = f"Set byoc:cluster.storageClass to one of: {', '.join(by_name) or 'there is none'}"
        yield problem(area, subject, "It does not exist", right)
        return
    limits = {
        "Its volumes cannot grow, so a full one needs a new replica": (
            not found.get("allowVolumeExpansion")
        ),
        "It binds a volume before the pod has a node, so replicas can end up in one zone": (
            found.get("volumeBindingMode") != "WaitForFirstConsumer"
        ),
        "It keeps the volumes of deleted replicas, also after `byoc destroy`": (
            found.get("reclaimPolicy") == "Retain"
        ),
        "Its volumes are lost with their node. Tables in the bucket can then only be read from"
        " other replicas and backups": found["provisioner"] in ON_NODE_DISKS,
    }
    yield from (warning(area, subject, text) for text, applies in limits.items() if applies)
    if not any(limits.values()):
        yield ok(area, subject, "Its volumes can grow, and follow their pods")
