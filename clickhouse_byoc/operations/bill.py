"""The monthly bill of a deployment, a warehouse or a service."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime

from clickhouse_byoc.clouds.cloud import DEFAULT, find_cloud
from clickhouse_byoc.common.prometheus import MetricsError
from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.contract.backup_record import backup_from
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.names import (
    COPY_DAYS_FACT,
    DELETED_DAYS_FACT,
    MONITORING_NAMESPACE,
    NAMESPACE,
    SERVICE_LABEL,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.contract.objects import deployment_from, requested_warehouse, service_from
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.server_cloud import ServerCloud, StorageType
from clickhouse_byoc.contract.service_spec import GIB
from clickhouse_byoc.contract.service_status import service_status_of
from clickhouse_byoc.contract.storage import recorded_storage
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of
from clickhouse_byoc.costs.backup_rate import backup_bytes_a_day
from clickhouse_byoc.costs.bill import (
    Activity,
    Claim,
    DeploymentUse,
    Item,
    Line,
    ServiceUse,
    WarehouseUse,
    bill_lines,
    by_item,
)
from clickhouse_byoc.costs.prices import Prices, read_prices
from clickhouse_byoc.costs.savings import Saving, find_savings, total
from clickhouse_byoc.errors import (
    MissingPermissionError,
    NotFoundError,
    OperationError,
    UnreachableError,
)
from clickhouse_byoc.operations.cluster import (
    BACKUP,
    CLAIM,
    NODE,
    SERVICE,
    WAREHOUSE,
    Cluster,
    Kind,
)
from clickhouse_byoc.operations.existing_objects import existing_object
from clickhouse_byoc.operations.facts import find_facts
from clickhouse_byoc.telemetry.stored_data import backup_bytes, shares_data
from clickhouse_byoc.warehouses.backups.limits import BackupLimits
from clickhouse_byoc.warehouses.server.storage_profiles import uses_bucket

DEFAULT_HOURS, MAX_HOURS = 24, 168
ZONE_LABEL = "topology.kubernetes.io/zone"
WITHOUT_NODE = ("Stopped", "Absent", "Pending")
"""Replicas in these phases have no node."""
LEFT_OUT = "Load balancers, traffic to clients, keys, the cloud's logs and taxes are not included."
SPARE_NODES = (
    "Nodes cost more than the replicas on them. Smaller nodes, or a lower minimum number of them,"
    " reduce that."
)

ReadActivity = Callable[[StorageType, int], Mapping[str, Activity]]
"""Reads the activity of the given number of hours. Raises UnreachableError or MetricsError."""


@dataclass(frozen=True, kw_only=True)
class Share:
    """The cost of a warehouse or a service. An empty name stands for their shared costs."""

    name: str
    usd: float


@dataclass(frozen=True, kw_only=True)
class Bill:
    usd: float
    items: Sequence[Line]
    shares: Sequence[Share]
    """The costs of a deployment's warehouses, or of a warehouse's services, largest first."""
    savings: Sequence[Saving]
    """Possible savings, largest first."""
    hours: float
    """The longest time for which any of its services was observed."""
    prices: str
    notes: Sequence[str]

    @property
    def method(self) -> str:
        if not self.hours:
            return f"With {self.prices}, and the present sizes."
        span = f"{self.hours:.0f} hours" if self.hours >= 2 else f"{self.hours * 60:.0f} minutes"
        short = " That is too short to be typical." if self.hours < 1 else ""
        return f"With {self.prices}, and the rate of the last {span}.{short}"


def read_bill(
    cluster: Cluster,
    prices: Prices,
    read_activity: ReadActivity,
    *,
    warehouse: str = "",
    service: str = "",
    hours: int = DEFAULT_HOURS,
    namespace: str = NAMESPACE,
    only: Mapping[str, str] | None = None,
) -> Bill:
    """Projects the last hours to a month. The notes name anything that could not be read.

    `only` limits the bill to some services and their warehouses. It maps the former to the latter.
    """
    services, warehouses = {"", *(only or {})}, {"", *(only or {}).values()}
    if only is not None and (service not in services or warehouse not in warehouses):
        raise NotFoundError(f"There is no service or warehouse {service or warehouse!r}.")
    if service:
        warehouse = warehouse_name_of(existing_object(cluster, SERVICE, service, namespace))
    elif warehouse:
        existing_object(cluster, WAREHOUSE, warehouse, namespace)
    facts, notes = find_facts(cluster), [LEFT_OUT]
    cloud = facts.get("cloud", DEFAULT)
    rates = prices.rates(cloud, facts.get("region", ""))
    if rates is None:
        raise OperationError(
            f"There are no prices for {cloud}.", "Add them to a price table: docs/costs.md."
        )
    try:
        activity = read_activity(find_cloud(cloud).storage_type, hours)
    except (UnreachableError, MetricsError) as error:
        activity = {}
        notes.append(f"Requests, deleted objects and traffic are missing. {error}")
    use = read_use(cluster, namespace, facts, activity, notes)
    lines: dict[str, list[Line]] = defaultdict(list)
    for line in bill_lines(use, rates, prices.fee):
        if only is None or (line.service in services and line.warehouse in warehouses):
            lines[line.warehouse].append(line)
    homes = [each for each in use.warehouses if each.warehouse.name in lines]
    homes = [each for each in homes if warehouse in ("", each.warehouse.name)]
    savings = (s for each in homes for s in find_savings(each, lines[each.warehouse.name], rates))
    chosen = lines[warehouse] if warehouse else [line for each in lines.values() for line in each]
    chosen = [line for line in chosen if service in ("", line.service)]
    seen = [activity[each.service].hours for each in chosen if each.service in activity]
    if total(chosen, Item.NODES) > total(chosen, Item.COMPUTE, Item.KEEPER):
        notes.insert(0, SPARE_NODES)
    if service:
        notes.insert(0, "Keeper, stored data and backups belong to the warehouse.")
    known = prices.clouds[cloud]
    region = facts["region"] if facts.get("region") in known.regions else known.region
    whose = "list" if known == read_prices().clouds.get(cloud) else "your"
    return Bill(
        usd=sum(line.usd for line in chosen),
        items=by_item(chosen),
        shares=[] if service else shares_of(chosen, of_services=bool(warehouse)),
        savings=sorted(
            (each for each in savings if not service or each.service in ("", service)),
            key=lambda each: -each.usd,
        ),
        hours=max(seen, default=0),
        prices=f"{whose} prices of {region}, {known.as_of:%Y-%m-%d}",
        notes=notes,
    )


def shares_of(lines: Sequence[Line], *, of_services: bool) -> list[Share]:
    sums: dict[str, float] = defaultdict(float)
    for line in lines:
        sums[line.service if of_services else line.warehouse] += line.usd
    return sorted((Share(name=name, usd=usd) for name, usd in sums.items()), key=lambda s: -s.usd)


def read_use(
    cluster: Cluster,
    namespace: str,
    facts: Mapping[str, str],
    activity: Mapping[str, Activity],
    notes: list[str],
) -> DeploymentUse:
    def listed(kind: Kind, where: str) -> list[Document]:
        try:
            return cluster.list(kind, where)
        except MissingPermissionError:  # the bill says what is not counted
            place = f" in {where}" if where else ""
            notes.append(f"You may not list {kind.plural}{place}, so they are not counted.")
            return []

    services: dict[str, list[Document]] = defaultdict(list)
    for each in cluster.list(SERVICE, namespace):
        services[warehouse_name_of(each)].append(each)
    classes = deployment_from(facts, ServerCloud()).fast_storage_classes
    speeds = {name: mib_s for mib_s, name in classes.items()}
    claims = [*listed(CLAIM, namespace), *listed(CLAIM, MONITORING_NAMESPACE)]
    nodes, backups = listed(NODE, ""), listed(BACKUP, namespace)
    zones = {(each["metadata"].get("labels") or {}).get(ZONE_LABEL) for each in nodes}
    memory = [
        ((each.get("status") or {}).get("capacity") or {}).get("memory", "0") for each in nodes
    ]
    return DeploymentUse(
        warehouses=[
            warehouse_use(each, services[each["metadata"]["name"]], activity)
            for each in cluster.list(WAREHOUSE, namespace)
        ],
        claims=[claim_from(each, speeds) for each in claims if each["spec"].get("volumeName")],
        backup_bytes=backup_bytes(backups),
        backup_bytes_a_day=backup_bytes_a_day(
            parse_readable(backup_from, backups), BackupLimits.full_every, datetime.now(UTC)
        ),
        backup_copy_days=int(facts.get(COPY_DAYS_FACT, 0)),
        zones=len(zones) or DeploymentUse.zones,
        node_memory_gib=float(sum(map(quantity, memory))) / GIB if nodes else None,
        deleted_objects_days=int(facts.get(DELETED_DAYS_FACT, DeploymentUse.deleted_objects_days)),
    )


def warehouse_use(
    document: Document, services: Sequence[Document], activity: Mapping[str, Activity]
) -> WarehouseUse:
    warehouse = requested_warehouse(document)
    one_copy = warehouse_status_of(document).data_bytes
    copying = [
        each for each in map(service_from, services) if each.is_primary or not warehouse.seeding
    ]
    copies = 1 if shares_data(document) else sum(each.replicas for each in copying)
    return WarehouseUse(
        warehouse=warehouse,
        services=[service_use(each, activity) for each in services],
        report=recorded_storage(document).report,
        estimated_bytes=one_copy * copies if uses_bucket(warehouse) else 0,
    )


def service_use(document: Document, activity: Mapping[str, Activity]) -> ServiceUse:
    service, status = service_from(document), service_status_of(document)
    replicas, units = (
        status.replicas,
        status.recommendation.units if status.recommendation else None,
    )
    return ServiceUse(
        service=service,
        running_gib=sum(
            each.memory_gib or 0 for each in replicas if each.phase not in WITHOUT_NODE
        ),
        activity=activity.get(service.name),
        recommended_gib=units and units * UNIT_GIB,
    )


def claim_from(document: Document, speeds: Mapping[str, int]) -> Claim:
    labels, spec = document["metadata"].get("labels") or {}, document["spec"]
    return Claim(
        size_gib=float(quantity(spec["resources"]["requests"]["storage"])) / GIB,
        fast_mib_s=speeds.get(spec.get("storageClassName", "")),
        warehouse=labels.get(WAREHOUSE_LABEL, ""),
        service=labels.get(SERVICE_LABEL, ""),
    )
