"""Combines users' own configuration of a warehouse and a service into what a replica gets."""

import base64
import hashlib
import hmac
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.hosting import has_bucket_keys
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.names import WAREHOUSE_LABEL
from clickhouse_byoc.contract.server_config import (
    MAX_FILES_BYTES,
    Group,
    ReplicaConfig,
    ServerConfig,
)
from clickhouse_byoc.warehouses.backups.external_id import ROLE_ANNOTATION
from clickhouse_byoc.warehouses.server.config_problems import (
    NOT_IN_XML,
    OWN_FIELDS,
    config_problems,
)
from clickhouse_byoc.warehouses.server.xml_document import Node, xml_document

Files = Mapping[str, bytes]
INVALID = "invalid"
"""The digest of a configuration with a problem. No replica has it."""
MAX_PROBLEMS_SHOWN = 5
MAX_FILE_NAME_LENGTH = 200


@dataclass(frozen=True, kw_only=True)
class Layer:
    owner: str
    """Names the owner, such as `warehouse main`."""
    config: ServerConfig
    files: Files | None = field(default_factory=dict, repr=False)
    """The content of its Secret; None if there is no such Secret of a user."""


def replica_config(warehouse: Layer, service: Layer, digest_key: str) -> ReplicaConfig:
    """The service wins. The digest ends up in labels, so it is keyed: otherwise it would allow
    guessing a password."""
    if warehouse.config.is_empty and service.config.is_empty:
        return ReplicaConfig()
    if found := all_problems(warehouse, service):
        more = len(found) - MAX_PROBLEMS_SHOWN
        problem = " ".join(found[:MAX_PROBLEMS_SHOWN]) + (f" And {more} more." if more > 0 else "")
        return ReplicaConfig(digest=INVALID, problem=problem)
    xml = xml_document("clickhouse", nest(values_by_path(warehouse) | values_by_path(service)))
    files = tuple(sorted(all_files(warehouse, service).items()))
    content = json.dumps([xml, [(name, hashlib.sha256(data).hexdigest()) for name, data in files]])
    return ReplicaConfig(
        digest=hmac.new(digest_key.encode(), content.encode(), "sha256").hexdigest()[:16],
        xml=xml,
        files=files,
        secret_values=(*secret_values(warehouse).values(), *secret_values(service).values()),
    )


def all_problems(warehouse: Layer, service: Layer) -> list[str]:
    found = [*layer_problems(warehouse, None), *layer_problems(service, warehouse.config)]
    files = all_files(warehouse, service)
    settings = [*values_by_path(warehouse).items(), *values_by_path(service).items()]
    size = sum(map(len, files.values())) + sum(2 * len(path + value) for path, value in settings)
    if size > MAX_FILES_BYTES:
        found.append(
            f"The files and settings of {service.owner} have {size // 1024} KiB. Use at most"
            f" {MAX_FILES_BYTES // 1024} KiB."
        )
    return found


def layer_problems(layer: Layer, warehouse: ServerConfig | None) -> Iterator[str]:
    place, secret = f"serverConfig of {layer.owner}", layer.config.files_secret
    invalid = list(config_problems(layer.config, warehouse))
    yield from (f"{place}, {problem}" for problem in invalid)
    if layer.files is None:
        yield f"{place}, filesSecret: there is no Secret {secret} of your own. Create it."
        return
    for name in layer.files:
        if len(name) > MAX_FILE_NAME_LENGTH:
            yield (
                f"{place}, filesSecret: the key {name} is too long. Use at most"
                f" {MAX_FILE_NAME_LENGTH} characters."
            )
    values, reported = secret_values(layer), {problem.name for problem in invalid}
    for name in layer.config.values(Group.SECRET_SETTINGS):
        setting = f"{place}, {Group.SECRET_SETTINGS}: {name}"
        if name not in values and name not in reported:
            yield f"{setting} names a key that the Secret {secret} lacks. Add it there."
        elif NOT_IN_XML.search(values.get(name, "")):
            yield f"{setting} is not text in the Secret {secret}. Use UTF-8."


def owner_name(owner: Warehouse | Service) -> str:
    return f"{type(owner).__name__.lower()} {owner.name}"


def user_files(secret: ReadOnlyDocument | None) -> Files | None:
    """The Secrets of the controller hold passwords and keys, and do not count."""
    if secret is None or WAREHOUSE_LABEL in (secret["metadata"].get("labels") or {}):
        return None
    if ROLE_ANNOTATION in (secret["metadata"].get("annotations") or {}):
        return None
    if has_bucket_keys(secret):
        return None
    return secret_files(secret)


def secret_files(secret: ReadOnlyDocument) -> Files:
    return {key: base64.b64decode(coded) for key, coded in (secret.get("data") or {}).items()}


def all_files(warehouse: Layer, service: Layer) -> Files:
    return {**(warehouse.files or {}), **(service.files or {})}


def secret_values(layer: Layer) -> dict[str, str]:
    """Strips the line break with which editors end a file."""
    files = layer.files or {}
    return {
        name: files[key].decode(errors="surrogateescape").rstrip("\r\n")
        for name, key in layer.config.values(Group.SECRET_SETTINGS).items()
        if key in files
    }


def values_by_path(layer: Layer) -> dict[str, str]:
    config = layer.config
    prefixed = {
        f"{section}.{name}": value
        for section, group in OWN_FIELDS.items()
        for name, value in config.values(group).items()
    }
    return config.values(Group.SETTINGS) | secret_values(layer) | prefixed


def nest(values: Mapping[str, str]) -> dict[str, Node]:
    """`host[1]` is the second element of that name."""
    elements: dict[str, dict[int, Any]] = {}
    for path, value in sorted(values.items()):
        first, _, rest = path.partition(".")
        name, _, index = first.removesuffix("]").partition("[")
        repeated, place = elements.setdefault(name, {}), int(index or 0)
        repeated[place] = repeated.get(place, {}) | {rest: value} if rest else value
    return {
        name: [each if isinstance(each, str) else nest(each) for _, each in sorted(found.items())]
        for name, found in elements.items()
    }
