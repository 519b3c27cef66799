"""Convert Kubernetes documents to the model."""

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime

from clickhouse_byoc.contract.bucket_expiry import expiry_days_from
from clickhouse_byoc.contract.destinations import destinations_from
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.hosting import hosting_from
from clickhouse_byoc.contract.keeper_ensemble import ensemble_from
from clickhouse_byoc.contract.loss import ACKNOWLEDGE_LOSS, RESTORE_PARTS
from clickhouse_byoc.contract.metadata import metadata_fields
from clickhouse_byoc.contract.model import Deployment, Requests, Service, Warehouse
from clickhouse_byoc.contract.mysql import MYSQL_FACT
from clickhouse_byoc.contract.names import (
    ACTIVATE,
    ADMIT_CLIENTS,
    DELETED_DAYS_FACT,
    DISCARD,
    IDENTITIES_FACT,
    RECOVER_KEEPER,
    SKIP_LAST_BACKUP,
    SLEEP,
    WAKE,
)
from clickhouse_byoc.contract.releases import Images, Release
from clickhouse_byoc.contract.restore import end_of_earlier_restores, recorded_restore
from clickhouse_byoc.contract.scaling import (
    Mode,
    Policy,
)
from clickhouse_byoc.contract.schemas.records import read, read_fields
from clickhouse_byoc.contract.seeded_restart import seeded_restart_from
from clickhouse_byoc.contract.server_cloud import ServerCloud
from clickhouse_byoc.contract.service_spec import (
    AllowedNetwork,
    ServiceSpec,
    Size,
)
from clickhouse_byoc.contract.stored_spec import stored_fields
from clickhouse_byoc.contract.unreadable import parser
from clickhouse_byoc.contract.verification import run_of
from clickhouse_byoc.contract.version_range import release_of_version
from clickhouse_byoc.contract.volume import CLASSES_FACT
from clickhouse_byoc.contract.warehouse_spec import (
    Encryption,
    WarehouseSpec,
)
from clickhouse_byoc.contract.warehouse_status import WarehouseStatus

RECORDED_FIELDS = (
    "image",
    "keeper",
    "encryption",
    "packedParts",
    "dataFormat",
    "recovery",
    "loss",
    "eraseRefusedAt",
    "earlierRestores",
    "systemTables",
)
"""The fields of a warehouse's status from which `Warehouse` has attributes."""


def requested_warehouse(document: ReadOnlyDocument) -> Warehouse:
    """Ignores the status, in which a newer release may use unknown values."""
    return warehouse_from({**document, "status": None})


@parser
def warehouse_from(document: ReadOnlyDocument) -> Warehouse:
    meta, spec = document.get("metadata", {}), document.get("spec") or {}
    notes, status = meta.get("annotations") or {}, document.get("status") or {}
    recorded = read(WarehouseStatus, stored_fields(status, RECORDED_FIELDS))
    wanted = read_fields(WarehouseSpec, spec)
    if spec.get("encryption") is not None:  # an empty section turns it on too
        made = recorded.encryption.data_keys if recorded.encryption else 0
        wanted["encryption"] = replace(wanted.get("encryption", Encryption()), made=made)
    if "systemTables" not in spec:
        # Only releases from before this field have left it out of both the spec and the status.
        is_new = not status.get("phase") and not meta.get("finalizers")
        wanted["system_tables_granted"] = is_new or recorded.system_tables_granted
    return Warehouse(
        **metadata_fields(document),
        **wanted,
        images=Images(server=recorded.image, keeper=recorded.keeper.image),
        recorded=ensemble_from(recorded.keeper.ensemble),
        keeper_data_lost=recorded.keeper.data_lost,
        recovery=recorded.recovery,
        loss=recorded.loss,
        erase_refused_at=recorded.erase_refused_at,
        restore=recorded_restore(status.get("restore")),
        earlier_restore_ended_at=end_of_earlier_restores(status),
        earlier_restores=recorded.earlier_restores,
        writes_packed_parts=recorded.packed_parts,
        data_format=release_of_version(recorded.data_format) or (),
        recovery_request=notes.get(RECOVER_KEEPER, ""),
        loss_acknowledgement=notes.get(ACKNOWLEDGE_LOSS, ""),
        parts_request=notes.get(RESTORE_PARTS, ""),
        activation_request=notes.get(ACTIVATE, ""),
        accepts_missing_access=notes.get(ADMIT_CLIENTS) == "true",
        names_system_tables="systemTables" in spec,
        scratch=bool(run_of(meta)),
    )


def draft_service(spec: ReadOnlyDocument) -> Service:
    """Parses a spec that is not stored in an object yet."""
    return service_from({"spec": spec})


@parser
def service_from(document: ReadOnlyDocument) -> Service:
    spec, status = document["spec"], document.get("status") or {}
    wanted = read_fields(ServiceSpec, {**spec, "scaling": known_scaling(spec.get("scaling") or {})})
    low, high = wanted["smallest"], wanted["largest"]
    return Service(
        **metadata_fields(document),
        **wanted,
        # Bounds apply at once, no matter who chose the size.
        size=Size(units=min(max(wanted.get("asked_size", low).units, low.units), high.units)),
        schedule_id=schedule_id(spec.get("schedule") or ()),
        requests=requests_from(document.get("metadata", {}).get("annotations") or {}),
        awaits_quorum=bool(status.get("version")) and "insertQuorum" not in status,
        activator_port=(status.get("idle") or {}).get("port"),
    )


def known_scaling(scaling: ReadOnlyDocument) -> ReadOnlyDocument:
    """With an unknown mode or policy, autoscaling is off and the service keeps running."""
    known = scaling.get("mode") in (None, *Mode) and scaling.get("policy") in (None, *Policy)
    return scaling if known else stored_fields(scaling, ["horizontal"])


def schedule_id(rules: Sequence[ReadOnlyDocument]) -> str:
    if not rules:
        return ""
    return hashlib.sha256(json.dumps(list(rules), sort_keys=True).encode()).hexdigest()[:16]


def allowlist_from(entries: Sequence[ReadOnlyDocument]) -> tuple[AllowedNetwork, ...]:
    return tuple(read(AllowedNetwork, each) for each in entries)


def requests_from(annotations: Mapping[str, str]) -> Requests:
    return Requests(
        wake=annotations.get(WAKE, ""),
        sleep=annotations.get(SLEEP, ""),
        discard=annotations.get(DISCARD, ""),
        skip_last_backup=annotations.get(SKIP_LAST_BACKUP) == "true",
        seeded_restart=seeded_restart_from(annotations),
    )


def deployment_from(facts: Mapping[str, str], server_cloud: ServerCloud) -> Deployment:
    return Deployment(
        name=facts.get("deployment", ""),
        cloud=facts.get("cloud", ""),
        region=facts.get("region", ""),
        account=facts.get("account", ""),
        data_bucket=facts.get("data_bucket", ""),
        backup_bucket=facts.get("backup_bucket", ""),
        backup_expiry_days=expiry_days_from(facts),
        monitoring_bucket=facts.get("monitoring_bucket", ""),
        identities={
            account: (data, backup)
            for account, data, backup in json.loads(facts.get(IDENTITIES_FACT, "[]"))
        },
        keeps_deleted_objects=facts.get(DELETED_DAYS_FACT) != "0",
        image_server=facts.get("image_server", Deployment.image_server),
        image_keeper=facts.get("image_keeper", Deployment.image_keeper),
        image_control=facts.get("image_control", Deployment.image_control),
        image_debezium=facts.get("image_debezium", ""),
        tde_key_arn=facts.get("tde_key_arn", ""),
        tde_role_arn=facts.get("tde_role_arn", ""),
        server_service_account=facts.get("server_service_account", "default"),
        keeper_service_account=facts.get("keeper_service_account", "default"),
        collector_service_account=facts.get("collector_service_account", ""),
        server_cloud=server_cloud,
        releases=releases_from(facts.get("releases", "{}")),
        unmatched_pod_cidr=facts.get("unmatched_pod_cidr", ""),
        destinations=destinations_from(facts),
        fast_storage_classes={
            int(mib_s): name for mib_s, name in json.loads(facts.get(CLASSES_FACT, "{}")).items()
        },
        hosting=hosting_from(facts),
        has_mysql_port=MYSQL_FACT in facts,
        host_pattern=facts.get("host_pattern", ""),
        hosts=json.loads(facts.get("service_hosts", "{}")),
    )


def releases_from(dates: str) -> tuple[Release, ...]:
    """`dates` is JSON: the release date of each version."""
    return tuple(
        Release(version=version, released_at=datetime.fromisoformat(day).replace(tzinfo=UTC))
        for version, day in json.loads(dates).items()
    )
