"""Convert Kubernetes documents to the model."""

import hashlib
import json
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta

from clickhouse_byoc.contract.backup_record import plan_from
from clickhouse_byoc.contract.destinations import destinations_from
from clickhouse_byoc.contract.documents import DRAFT, ReadOnlyDocument
from clickhouse_byoc.contract.hosting import hosting_from
from clickhouse_byoc.contract.keeper_ensemble import ensemble_from
from clickhouse_byoc.contract.keeper_recovery import recovery_from
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.loss import ACKNOWLEDGE_LOSS, RESTORE_PARTS, loss_from
from clickhouse_byoc.contract.model import (
    Access,
    AllowedNetwork,
    Deployment,
    Desired,
    Disk,
    Encryption,
    Idle,
    KeeperSize,
    Requests,
    Retention,
    Role,
    Service,
    Size,
    Tls,
    Warehouse,
)
from clickhouse_byoc.contract.moments import moment_from, optional_moment
from clickhouse_byoc.contract.mysql import MYSQL_FACT
from clickhouse_byoc.contract.names import ACTIVATE, DISCARD, FINALIZER, RECOVER_KEEPER, SLEEP, WAKE
from clickhouse_byoc.contract.outline import tags_from
from clickhouse_byoc.contract.releases import Channel, Images, Release, Window
from clickhouse_byoc.contract.restore import recorded_restore, restore_from_section
from clickhouse_byoc.contract.scaling import (
    WEEKDAYS,
    Autoscaling,
    Horizontal,
    Mode,
    Policy,
    ScheduleRule,
)
from clickhouse_byoc.contract.schemas import service as service_schema
from clickhouse_byoc.contract.schemas import warehouse as warehouse_schema
from clickhouse_byoc.contract.schemas.defaults import with_defaults
from clickhouse_byoc.contract.server_cloud import ServerCloud
from clickhouse_byoc.contract.server_config import server_config_from
from clickhouse_byoc.contract.storage import Garbage
from clickhouse_byoc.contract.unreadable import parser
from clickhouse_byoc.contract.verification import run_of
from clickhouse_byoc.contract.volume import CLASSES_FACT, Throughput, Volume


def requested_warehouse(document: ReadOnlyDocument) -> Warehouse:
    """Ignores the status, in which a newer release may use unknown values."""
    return warehouse_from({**document, "status": None})


@parser
def warehouse_from(document: ReadOnlyDocument) -> Warehouse:
    meta = DRAFT | document.get("metadata", {})
    spec = with_defaults(warehouse_schema.SPEC, document.get("spec") or {})
    status: ReadOnlyDocument = document.get("status") or {}
    keeper, volume = spec["keeper"], spec["replicaVolume"]
    return Warehouse(
        name=meta["name"],
        namespace=meta["namespace"],
        uid=meta["uid"],
        generation=meta.get("generation", 1),
        version=spec.get("version", ""),
        image=spec.get("image", ""),
        channel=Channel(spec["channel"]),
        window=window_from(spec.get("maintenanceWindow")),
        urgent_version=spec.get("urgentVersion", ""),
        images=images_from(status),
        profile=spec["storageProfile"],
        accept_experimental=spec["acceptExperimental"],
        disk=Disk(spec["disk"]),
        data_bucket=spec.get("dataBucket", ""),
        service_account=spec.get("serviceAccount", ""),
        credentials_secret=spec.get("credentialsSecret", ""),
        keeper=KeeperSize(
            replicas=keeper["replicas"],
            memory_gib=keeper["memoryGib"],
            volume_gib=keeper["volumeGib"],
            image=keeper.get("image", ""),
        ),
        recorded=ensemble_from(((status.get("keeper") or {}).get("ensemble")) or ()),
        keeper_data_lost=(status.get("keeper") or {}).get("dataLost", False),
        recovery_request=(meta.get("annotations") or {}).get(RECOVER_KEEPER, ""),
        loss=loss_from(status),
        loss_acknowledgement=(meta.get("annotations") or {}).get(ACKNOWLEDGE_LOSS, ""),
        parts_request=(meta.get("annotations") or {}).get(RESTORE_PARTS, ""),
        recovery=recovery_from(status.get("recovery")),
        volume=Volume(
            size_gib=volume["sizeGib"],
            storage_class=volume["storageClass"],
            grows=volume["grows"],
            throughput=Throughput(volume["throughput"]),
        ),
        retention=Retention(spec["dataRetention"]),
        garbage=Garbage(spec["garbage"]),
        erase_refused_at=optional_moment(status.get("eraseRefusedAt")),
        encryption=encryption_from(spec.get("encryption"), document.get("status") or {}),
        backup=plan_from(spec["backup"]),
        restore_from=restore_from_section(spec.get("restoreFrom")),
        restore=recorded_restore(status.get("restore")),
        activation_request=(meta.get("annotations") or {}).get(ACTIVATE, ""),
        created_at=moment_from(meta["creationTimestamp"]),
        seeding=spec["seeding"],
        packed_parts=spec["packedParts"],
        writes_packed_parts=status.get("packedParts", False),
        carry_logs=spec["carrySystemLogs"],
        server_config=server_config_from(spec.get("serverConfig")),
        scratch=bool(run_of(meta)),
        system_tables_granted=spec["systemTables"] == "granted",
        deleting="deletionTimestamp" in meta,
        finalizing=FINALIZER in meta.get("finalizers", ()),
    )


def encryption_from(
    section: ReadOnlyDocument | None, status: ReadOnlyDocument
) -> Encryption | None:
    if section is None:
        return None
    made = (status.get("encryption") or {}).get("dataKeys", 0)
    return Encryption(wanted=section["dataKeys"], made=made)


def window_from(window: ReadOnlyDocument | None) -> Window | None:
    if window is None:
        return None
    return Window(weekday=WEEKDAYS[window["weekday"]], start_hour=window["startHourUtc"])


def images_from(status: ReadOnlyDocument) -> Images:
    keeper = status.get("keeper") or {}
    return Images(server=status.get("image", ""), keeper=keeper.get("image", ""))


def draft_service(spec: ReadOnlyDocument) -> Service:
    """Parses a spec that is not stored in an object yet."""
    return service_from({"spec": spec})


@parser
def service_from(document: ReadOnlyDocument) -> Service:
    meta = DRAFT | document.get("metadata", {})
    spec = with_defaults(service_schema.SPEC, document["spec"])
    memory = spec["memory"]
    return Service(
        name=meta["name"],
        namespace=meta["namespace"],
        uid=meta["uid"],
        generation=meta.get("generation", 1),
        created_at=moment_from(meta["creationTimestamp"]),
        warehouse=spec["warehouse"],
        role=Role(spec["role"]),
        access=Access(spec["access"]),
        desired=Desired(spec["desired"]),
        replicas=spec["replicas"],
        size=Size(units=bounded_memory_gib(memory) // UNIT_GIB),
        smallest=Size(units=memory["minGib"] // UNIT_GIB),
        largest=Size(units=memory["maxGib"] // UNIT_GIB),
        asked_size=Size(units=memory["gib"] // UNIT_GIB) if "gib" in memory else None,
        display_name=spec.get("displayName", ""),
        tags=tags_from(spec),
        image=spec.get("image", ""),
        restart_token=spec.get("restartToken", ""),
        autoscaling=autoscaling_from(spec["scaling"]),
        schedule=tuple(map(rule_from, spec.get("schedule", ()))),
        schedule_id=schedule_id(spec.get("schedule", ())),
        allowlist=allowlist_from(spec.get("allowlist", ())),
        private_endpoint_ids=tuple(each["id"] for each in spec.get("privateEndpoints", ())),
        settings=tuple(sorted((spec.get("settings") or {}).items())),
        server_config=server_config_from(spec.get("serverConfig")),
        tls=tls_from(spec.get("tls")),
        mysql=spec.get("mysql", False),
        zone_safe_inserts=spec.get("zoneSafeInserts", False),
        idle=idle_from(spec["idle"]),
        requests=requests_from(meta.get("annotations") or {}),
        activator_port=((document.get("status") or {}).get("idle") or {}).get("port"),
        deleting="deletionTimestamp" in meta,
        finalizing=FINALIZER in meta.get("finalizers", ()),
    )


def bounded_memory_gib(memory: ReadOnlyDocument) -> int:
    """Bounds apply at once, no matter who chose the size."""
    wanted: int = memory.get("gib", memory["minGib"])
    return int(min(max(wanted, memory["minGib"]), memory["maxGib"]))


def autoscaling_from(scaling: ReadOnlyDocument) -> Autoscaling:
    """With an unknown mode or policy, autoscaling is off and the service keeps running."""
    band = scaling.get("horizontal")
    known = scaling["mode"] in tuple(Mode) and scaling["policy"] in tuple(Policy)
    return Autoscaling(
        mode=Mode(scaling["mode"]) if known else Mode.OFF,
        policy=Policy(scaling["policy"]) if known else Autoscaling.policy,
        horizontal=Horizontal(min_replicas=band["minReplicas"], max_replicas=band["maxReplicas"])
        if band
        else None,
    )


def rule_from(rule: ReadOnlyDocument) -> ScheduleRule:
    return ScheduleRule(
        name=rule["name"],
        at=rule["at"],
        until=rule.get("until") or "",
        zone=rule.get("timeZone", ScheduleRule.zone),
        days=tuple(rule.get("days") or ScheduleRule.days),
        replicas=rule.get("replicas"),
        memory_gib=rule.get("memoryGib"),
    )


def schedule_id(rules: Sequence[ReadOnlyDocument]) -> str:
    if not rules:
        return ""
    return hashlib.sha256(json.dumps(list(rules), sort_keys=True).encode()).hexdigest()[:16]


def allowlist_from(entries: Sequence[ReadOnlyDocument]) -> tuple[AllowedNetwork, ...]:
    return tuple(
        AllowedNetwork(
            cidr=each["cidr"],
            address=each.get("address", ""),
            description=each.get("description", ""),
        )
        for each in entries
    )


def idle_from(idle: ReadOnlyDocument) -> Idle:
    return Idle(
        enabled=idle["enabled"],
        after=timedelta(minutes=idle["timeoutMinutes"]),
    )


def tls_from(tls: ReadOnlyDocument | None) -> Tls | None:
    return Tls(secret=tls["secret"], hosts=tuple(tls.get("hosts") or ())) if tls else None


def requests_from(annotations: Mapping[str, str]) -> Requests:
    return Requests(
        wake=annotations.get(WAKE, ""),
        sleep=annotations.get(SLEEP, ""),
        discard=annotations.get(DISCARD, ""),
    )


def deployment_from(facts: Mapping[str, str], server_cloud: ServerCloud) -> Deployment:
    return Deployment(
        name=facts.get("deployment", ""),
        cloud=facts.get("cloud", ""),
        region=facts.get("region", ""),
        account=facts.get("account", ""),
        data_bucket=facts.get("data_bucket", ""),
        backup_bucket=facts.get("backup_bucket", ""),
        monitoring_bucket=facts.get("monitoring_bucket", ""),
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
