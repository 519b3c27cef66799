"""Users' own configuration in a replica: its copy in a Secret, and where the pod mounts it.

Each replica has a copy, so a later change of the user's Secret does not reach it when it restarts.
"""

import base64
import json
from collections.abc import Mapping

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.server_config import FILES_FOLDER, ReplicaConfig
from clickhouse_byoc.warehouses.manifests.parts import DATA_FOLDER, Manifest, metadata

SETTINGS_KEY, RECORD_KEY, FILE_PREFIX = "settings.xml", "record.json", "file."
SETTINGS_PATH = "config.d/own.xml"
"""The only file of a user that the server merges into its configuration, and we write it."""
FILES, SCHEMAS = "own-files", "format-schemas"
SCHEMAS_FOLDER = f"{DATA_FOLDER}/format_schemas"
SCHEMA_ENDINGS = (".proto", ".capnp")
"""Other files stay out of that folder: the format Template prints any of them for any user."""


def own_secret_name(service: Service, rid: str) -> str:
    return f"{service.replica_name(rid)}-config"


def own_secret(service: Service, rid: str, labels: Mapping[str, str]) -> list[Manifest]:
    config = service.replica_config
    if not config.digest:
        return []
    record = {"digest": config.digest, "secretValues": config.secret_values}
    data = {
        SETTINGS_KEY: config.xml.encode(),
        RECORD_KEY: json.dumps(record).encode(),
        **{FILE_PREFIX + name: content for name, content in config.files},
    }
    return [
        {
            "apiVersion": "v1",
            "kind": "Secret",
            "type": "Opaque",
            "immutable": True,
            "metadata": metadata(own_secret_name(service, rid), service, labels),
            "data": {key: base64.b64encode(content).decode() for key, content in data.items()},
        }
    ]


def config_in_secret(data: Mapping[str, bytes]) -> ReplicaConfig:
    """Reverses `own_secret`."""
    if RECORD_KEY not in data:
        return ReplicaConfig()
    record = json.loads(data[RECORD_KEY])
    files = (key for key in sorted(data) if key.startswith(FILE_PREFIX))
    return ReplicaConfig(
        digest=record["digest"],
        xml=data[SETTINGS_KEY].decode(),
        files=tuple((key.removeprefix(FILE_PREFIX), data[key]) for key in files),
        secret_values=tuple(record["secretValues"]),
    )


def own_settings_source(service: Service, rid: str) -> list[Manifest]:
    """Returns the source of the user's settings for the projected configuration volume."""
    if not service.replica_config.digest:
        return []
    items = [{"key": SETTINGS_KEY, "path": SETTINGS_PATH}]
    return [{"secret": {"name": own_secret_name(service, rid), "items": items}}]


def own_volumes(service: Service, rid: str) -> list[Manifest]:
    items = [{"key": FILE_PREFIX + name, "path": name} for name, _ in service.replica_config.files]
    source = {"secretName": own_secret_name(service, rid), "defaultMode": 0o440, "items": items}
    files = [{"name": FILES, "secret": source}] if items else []
    schemas = [{"name": SCHEMAS, "emptyDir": {}}] if schema_names(service) else []
    return [*files, *schemas]


def own_mounts(service: Service) -> list[Manifest]:
    """Schemas are mounted one by one, because the server also writes to their folder."""
    if not service.replica_config.files:
        return []
    schemas = [
        {"name": FILES, "mountPath": f"{SCHEMAS_FOLDER}/{name}", "subPath": name, "readOnly": True}
        for name in schema_names(service)
    ]
    folder = [{"name": SCHEMAS, "mountPath": SCHEMAS_FOLDER}] if schemas else []
    return [{"name": FILES, "mountPath": FILES_FOLDER, "readOnly": True}, *folder, *schemas]


def schema_names(service: Service) -> list[str]:
    return [name for name, _ in service.replica_config.files if name.endswith(SCHEMA_ENDINGS)]
