"""The public DNS zones as a zone file, which the local name server reads."""

import json
from collections.abc import Iterator

from clickhouse_byoc.local.azure.kinds.network import ZONES
from clickhouse_byoc.local.azure.store import Store


def zone_file(store: Store) -> str:
    return "".join(f"{name} 1 IN {type_} {data}\n" for name, type_, data in records(store))


def records(store: Store) -> Iterator[tuple[str, str, str]]:
    """Yields only the record types that a deployment and its certificates need."""
    for zone in store.of_type(ZONES):
        server = zone.properties["nameServers"][0]
        yield f"{zone.path.name}.", "SOA", f"{server} hostmaster.{server} 1 3600 300 2419200 1"
        for each in store.below(zone.id):
            own = {key.lower(): value for key, value in each.properties.items() if value}
            for record in own.get("arecords", ()):
                yield own["fqdn"], "A", record["ipv4Address"]
            for record in own.get("txtrecords", ()):
                yield own["fqdn"], "TXT", " ".join(map(json.dumps, record["value"]))
