"""The policies of the infrastructures that the control plane builds."""

import json
from pathlib import Path

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.operations.projects import files
from clickhouse_byoc.server.provisioning.stack_file import deep_merge

DEFAULTS: Document = {
    "severities": {"low": "advisory"},
    "rules": {
        # The template makes the operator's accounts administrators of a cluster on Google Cloud.
        "kubernetes-rbac-no-cluster-admin": {"parameters": {"allowAdmins": True}},
        # The API accepts small networks, and a network cannot grow later.
        "byoc-private-subnet-size": {"level": "advisory"},
        # The control plane turns this protection off, and refuses a deletion by its own checks.
        "gcp-gke-protected": {"level": "advisory"},
    },
}
"""Rule set 2 only warns, because it refuses the operator's registry until that is listed."""


def write_policies(folder: Path, chosen: Document) -> None:
    """Writes the pack, with the operator's `provisioning.policies` on top of the defaults."""
    files.write_policies(folder, json.dumps(deep_merge(DEFAULTS, chosen)))
