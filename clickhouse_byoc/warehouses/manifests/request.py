"""What users have asked for in a replica, as opposed to how a release of ours builds that.

Replicas keep the digest for life, so it must not change between releases. Names and values stay as
they are, and a new entry is empty for everyone who does not use it.
"""

import hashlib
import json
from collections.abc import Mapping
from typing import Any
from xml.etree import ElementTree

from clickhouse_byoc.contract.model import Deployment, Service, Warehouse, server_image
from clickhouse_byoc.contract.names import SIZE_LABEL
from clickhouse_byoc.warehouses.backups.storage import backup_place
from clickhouse_byoc.warehouses.manifests.parts import Manifest
from clickhouse_byoc.warehouses.server.zone_safety import needs_own_zones

Request = dict[str, Any]


def request_of(deployment: Deployment, warehouse: Warehouse, service: Service) -> Request:
    """Everything in the definition of a replica that users can change."""
    place = backup_place(deployment, warehouse)
    access = (place.region, place.role_arn, place.role_session_name, place.secret) if place else ()
    volume, memory_gib = warehouse.volume, service.size.memory_gib
    return {
        "size": service.size.label,
        "image": server_image(deployment, warehouse, service),
        "tls": service.tls.secret if service.tls else "",
        "restart": service.restart_token,
        "volume": f"{volume.size_gib}Gi",
        "storageClass": volume.storage_class,
        "serviceAccount": warehouse.service_account or deployment.server_service_account,
        "credentials": warehouse.secret_name,
        "dataKeys": warehouse.encryption.made if warehouse.encryption else 0,
        "systemTablesGranted": warehouse.system_tables_granted,
        "backupDisk": place.disk if place else "",
        "backupAccess": access if any(access) else (),
        "zoneSafeInserts": needs_own_zones(service),
        "ownMerges": service.own_merges,
        "packedParts": warehouse.writes_packed_parts,
        "volumeGrows": volume.gib_for(memory_gib) > volume.size_gib,
        "throughput": volume.fast_mib_s_for(memory_gib, deployment.fast_storage_classes),
        "serverConfig": service.replica_config.digest,
        "hosting": deployment.hosting.as_fact() if deployment.hosting else "",
    }


def digest_of(request: Mapping[str, Any]) -> str:
    text = json.dumps({name: value for name, value in request.items() if value}, sort_keys=True)
    return hashlib.sha256(text.encode()).hexdigest()[:10]


def request_in(stateful_set: Manifest, config_map: Manifest) -> Request:
    """The entries that can be read from a replica of a release that recorded no digest."""
    pod = stateful_set["spec"]["template"]["spec"]
    server = pod["containers"][0]
    claim = stateful_set["spec"]["volumeClaimTemplates"][0]["spec"]
    volumes = {volume["name"]: volume for volume in pod["volumes"]}
    variables = {variable["name"]: variable for variable in server["env"]}
    options = [option for each in pod.get("initContainers", ()) for option in each.get("args", ())]
    named = dict(option.partition("=")[::2] for option in options)
    config = ElementTree.fromstring(config_map["data"]["config.xml"])  # noqa: S314 - our own file
    granted = config.findtext("access_control_improvements/select_from_system_db_requires_grant")
    return {
        "size": stateful_set["metadata"]["labels"][SIZE_LABEL],
        "image": server["image"],
        "tls": volumes["tls"]["secret"]["secretName"] if "tls" in volumes else "",
        "volume": in_gib(claim["resources"]["requests"]["storage"]),
        "storageClass": claim.get("storageClassName", ""),
        "serviceAccount": pod["serviceAccountName"],
        "credentials": variables["CLUSTER_SECRET"]["valueFrom"]["secretKeyRef"]["name"],
        "dataKeys": int(named.get("--at-least", 0)),
        "systemTablesGranted": granted in ("1", "true"),
        "backupDisk": config.findtext("backups/allowed_disk", ""),
    }


def in_gib(quantity: str) -> str:
    """The API server stores 1024Gi as 1Ti."""
    return f"{int(quantity[:-2]) * 1024}Gi" if quantity.endswith("Ti") else quantity


def has_fixed_passwords(stateful_set: Manifest) -> bool:
    """Servers of the first release 0.1.0 read their passwords only when they start."""
    server = stateful_set["spec"]["template"]["spec"]["containers"][0]
    return any(variable["name"] == "DEFAULT_PASSWORD_SHA256" for variable in server["env"])
