"""Users, functions, named collections and workloads: in Keeper, and as a copy in a Secret."""

import base64
import json
import zlib
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.timestamps import format_timestamp, parse_timestamp
from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.controller.keeper_recovery.workspace import ROOT
from clickhouse_byoc.controller.kubernetes.client import KubeClient
from clickhouse_byoc.warehouses.manifests.parts import metadata, warehouse_labels

Nodes = Mapping[str, bytes]
ACCESS = "/clickhouse/access"
TREES = (
    ACCESS,
    "/clickhouse/user_defined",
    "/clickhouse/named_collections",
    "/clickhouse/workload",
)
MARKER = "/byoc/copied"
"""This node is created before the first copy. A Keeper without it is not the one that was
copied."""
MAX_COPY_BYTES = 1_000_000
"""A Secret holds 1 MiB."""


@dataclass(frozen=True, kw_only=True)
class DefinitionsCopy:
    nodes: Nodes
    changed_at: datetime


class KeeperDefinitions:
    def read(self, address: str) -> Nodes | None:
        """Returns the definitions in Keeper, or None if it lacks the marker."""
        with keeper_session(address) as keeper:
            return None if keeper.get(MARKER) is None else keeper.read_trees(TREES)

    def write(self, address: str, nodes: Nodes) -> None:
        """Writes the definitions to Keeper, and creates the marker."""
        with keeper_session(address) as keeper:
            for path in sorted(nodes, key=write_order):
                keeper.put(path, nodes[path])
            keeper.create(MARKER, b"")

    def forget_recovery(self, address: str) -> None:
        with keeper_session(address) as keeper:
            keeper.delete_children(ROOT)


def write_order(path: str) -> tuple[bool, str]:
    """Sorts the folder `uuid` last, because servers read an entity as soon as it is there. The
    other folders index the names."""
    return path.startswith(f"{ACCESS}/uuid/"), path


@dataclass(frozen=True)
class SecretCopies:
    kube: KubeClient

    def load(self, warehouse: Warehouse) -> DefinitionsCopy | None:
        found = self.kube.find("Secret", warehouse.namespace, warehouse.keeper_copy_name)
        if found is None:
            return None
        try:
            copy = json.loads(zlib.decompress(base64.b64decode(found["data"]["definitions"])))
        except KeyError, ValueError, zlib.error:
            raise ClusterError(
                f"Secret {warehouse.keeper_copy_name} is damaged. If Keeper has its data, delete"
                " the Secret to get a new copy. Otherwise put back a saved Secret, or delete it to"
                " recover without users and other definitions"
            ) from None
        if copy["warehouse"] != warehouse.uid:
            return None
        nodes = {path: data.encode("latin-1") for path, data in copy["nodes"].items()}
        return DefinitionsCopy(nodes=nodes, changed_at=parse_timestamp(copy["changedAt"]))

    def store(self, warehouse: Warehouse, copy: DefinitionsCopy) -> None:
        content = {
            "warehouse": warehouse.uid,
            "changedAt": format_timestamp(copy.changed_at),
            "nodes": {path: data.decode("latin-1") for path, data in copy.nodes.items()},
        }
        packed = zlib.compress(json.dumps(content).encode())
        if len(packed) > MAX_COPY_BYTES:
            raise ClusterError(
                f"the definitions take {len(packed)} bytes, and a Secret holds {MAX_COPY_BYTES}"
            )
        self.kube.apply(
            {
                "apiVersion": "v1",
                "kind": "Secret",
                "type": "Opaque",
                "metadata": metadata(
                    warehouse.keeper_copy_name, warehouse, warehouse_labels(warehouse)
                ),
                "data": {"definitions": base64.b64encode(packed).decode()},
            }
        )
