"""What the stack file, the CLI and the API write into a new warehouse.

It differs from the defaults of the schema, which also apply to warehouses of earlier releases.
"""

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.limits import NEW_SYSTEM_TABLES
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.packed_parts import version_reads_packed_parts
from clickhouse_byoc.contract.volume import Throughput
from clickhouse_byoc.contract.warehouse_spec import Disk


def new_warehouse_spec(asked: ReadOnlyDocument) -> Document:
    """Adds defaults without overriding what was asked for. Data on a volume might not fit into that
    of a smaller replica, so such a volume does not follow the replica's size."""
    in_bucket = asked.get("disk", Warehouse.disk) == Disk.OBJECT_STORAGE
    own_copies = asked.get("storageProfile", Warehouse.profile) == Warehouse.profile
    can_pack = in_bucket and own_copies and version_reads_packed_parts(asked.get("version", ""))
    volume = asked.get("replicaVolume") or {}
    grows = {"grows": True} if in_bucket and "sizeGib" not in volume else {}
    return {
        "systemTables": NEW_SYSTEM_TABLES,
        **({"packedParts": True} if can_pack else {}),
        **asked,
        "replicaVolume": {"throughput": Throughput.AUTO.value, **grows, **volume},
    }
