"""Google Cloud resources whose deletion or update interrupts something."""

from __future__ import annotations

from control.cli.ci.risks.tables import (
    Interruption,
)

STOPS = {
    "gcp:container/cluster:Cluster": "everything in the cluster stops",
    "gcp:container/nodePool:NodePool": "its nodes are drained and their pods move",
    "gcp:compute/network:Network": "the whole network is deleted",
    "gcp:compute/subnetwork:Subnetwork": "everything with an address in it stops",
    "gcp:compute/routerNat:RouterNat": "connections to the internet break",
    "gcp:compute/address:Address": (
        "the address changes; other parties may have it in an allowlist"
    ),
}
INTERRUPTIONS: tuple[Interruption, ...] = ()
