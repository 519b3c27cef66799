"""How a deployment runs in a cluster that it has not created."""

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from math import ceil

from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.contract.documents import ReadOnlyDocument

HOSTING_FACT = "hosting"
BUCKET_SECRET = "bucket-access"  # noqa: S105 - the name of a Secret
"""The Secret holds the buckets' endpoint, and their keys and certificate authority if any."""
BUCKET_FOLDER = "/etc/bucket-access"
AUTHORITY_FILE = "ca.crt"
VERIFIED, POLICIES_ENFORCED = "verified", "networkPoliciesEnforced"
"""The ConfigMap in the system namespace in which `byoc verify` records a result, and its key."""
VERIFY_POLICIES = "`byoc verify --only inbound-policy --only outbound-policy`"
TRIAL_DIVISOR = 8
TRIAL_WARNING = (
    "This is a trial: pods request an eighth of the CPU and memory that they may use. A large query"
    " can use up the memory of a node, which then kills pods"
)
MIB = 2**20


@dataclass(frozen=True, kw_only=True)
class Placement:
    """The nodes on which pods may run."""

    selector: Mapping[str, str] = field(default_factory=dict)
    """Labels that the nodes must have."""
    tolerations: tuple[Mapping[str, str], ...] = ()
    """Tolerations as in a pod's spec, with the keys key, operator, value and effect."""


@dataclass(frozen=True, kw_only=True)
class Hosting:
    storage_class: str
    workload_nodes: Placement = field(default_factory=Placement)
    is_trial: bool = False
    has_bucket_keys: bool = False
    """If there are no keys, pods get an identity from the annotations of their service accounts."""
    has_bucket_authority: bool = False

    def requests(self, usual: Mapping[str, str]) -> dict[str, str]:
        """A trial requests only a part of the CPU and memory. Its limits stay the same."""
        if not self.is_trial or not quantity(usual["cpu"]):
            return dict(usual)
        millicpus = ceil(quantity(usual["cpu"]) * 1000 / TRIAL_DIVISOR)
        return {
            "cpu": f"{millicpus}m" if millicpus % 1000 else str(millicpus // 1000),
            "memory": canonical_memory(ceil(quantity(usual["memory"]) / MIB / TRIAL_DIVISOR)),
        }

    def as_fact(self) -> str:
        return json.dumps(asdict(self), sort_keys=True)


def has_bucket_keys(secret: ReadOnlyDocument) -> bool:
    """No pipe or server configuration may name the deployment's own Secret, or SQL would get it."""
    metadata = secret["metadata"]
    is_ours = "app.kubernetes.io/part-of" in (metadata.get("labels") or {})
    return is_ours and metadata.get("name") == BUCKET_SECRET


def canonical_memory(mib: int) -> str:
    """Formats memory as the API server stores it, so that a stored object equals the wanted one."""
    return f"{mib}Mi" if mib % 1024 else f"{mib // 1024}Gi"


def hosting_from(facts: Mapping[str, str]) -> Hosting | None:
    """Returns None for a deployment that has created its cluster."""
    if HOSTING_FACT not in facts:
        return None
    fact = json.loads(facts[HOSTING_FACT])
    nodes = fact["workload_nodes"]
    return Hosting(
        storage_class=fact["storage_class"],
        workload_nodes=Placement(
            selector=nodes["selector"], tolerations=tuple(nodes["tolerations"])
        ),
        is_trial=fact["is_trial"],
        has_bucket_keys=fact["has_bucket_keys"],
        has_bucket_authority=fact["has_bucket_authority"],
    )
