"""The Secret with the isolated objects of a restore, whose definitions may contain credentials.

The activation needs only this, so it still works after the backup has expired.
"""

import base64
import gzip
import json
from collections.abc import Iterable, Mapping

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import WAREHOUSE_LABEL
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.warehouses.backups.isolation import Isolated, Treatment
from clickhouse_byoc.warehouses.manifests.parts import Manifest, metadata

KEY = "objects.json.gz"


def secret_name(warehouse: Warehouse) -> str:
    """A warehouse created again under the same name gets another Secret."""
    return f"{warehouse.name}-restored-{warehouse.uid[:8]}"


def isolation_secret(warehouse: Warehouse, isolated: Iterable[Isolated]) -> Manifest:
    rows = [(*each.definition.key, each.treatment.value, each.definition.text) for each in isolated]
    packed = gzip.compress(json.dumps(rows).encode(), mtime=0)
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": metadata(secret_name(warehouse), warehouse, {WAREHOUSE_LABEL: warehouse.name}),
        "data": {KEY: base64.b64encode(packed).decode()},
    }


def read_isolated(data: Mapping[str, str]) -> list[Isolated]:
    return [
        Isolated(
            definition=Definition(database=database, table=table, text=text),
            treatment=Treatment(treatment),
        )
        for database, table, treatment, text in json.loads(
            gzip.decompress(base64.b64decode(data[KEY]))
        )
    ]
