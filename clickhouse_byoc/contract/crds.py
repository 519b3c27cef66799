"""Custom resource definitions of the objects in a deployment's cluster."""

from copy import deepcopy

from clickhouse_byoc.contract import service_spec, warehouse_spec
from clickhouse_byoc.contract.access_policy import POLICY_NAME, AccessPolicy
from clickhouse_byoc.contract.access_request import NAME_RULE, RequestSpec, RequestStatus
from clickhouse_byoc.contract.backup import BackupSpec, BackupStatus
from clickhouse_byoc.contract.names import MAX_SERVICE_NAME_LENGTH, MAX_WAREHOUSE_NAME_LENGTH
from clickhouse_byoc.contract.pipes import model as pipe
from clickhouse_byoc.contract.pipes.status import PipeStatus
from clickhouse_byoc.contract.schemas.parts import Schema, column, crd, rule, short_name_rule
from clickhouse_byoc.contract.schemas.records import schema_of
from clickhouse_byoc.contract.service_status import ServiceStatus
from clickhouse_byoc.contract.warehouse_rules import NO_DOWNGRADE, NO_LATE_IDENTITY
from clickhouse_byoc.contract.warehouse_status import WarehouseStatus


def crd_documents() -> list[Schema]:
    kinds = (WAREHOUSE, SERVICE, BACKUP, PIPE, ACCESS_REQUEST, ACCESS_POLICY)
    return [deepcopy(each) for each in kinds]


WAREHOUSE = crd(
    kind="Warehouse",
    plural="warehouses",
    short_name="wh",
    description="Data and users shared by up to five services.",
    spec=warehouse_spec.SPEC,
    status=schema_of(WarehouseStatus, description="Observed state of the warehouse."),
    rules=[short_name_rule("warehouse", MAX_WAREHOUSE_NAME_LENGTH), NO_DOWNGRADE, NO_LATE_IDENTITY],
    columns=[
        column("Phase", ".status.phase"),
        column("Version", ".status.version"),
        column("Profile", ".spec.storageProfile"),
        column("Keeper", ".status.keeper.summary"),
        column("Services", ".status.services", "integer"),
        column("Disk", ".spec.disk", wide=True),
        column("Retention", ".spec.dataRetention", wide=True),
        column("Reason", ".status.conditions[?(@.type=='Ready')].reason", wide=True),
        column("Age", ".metadata.creationTimestamp", "date"),
    ],
)

SERVICE = crd(
    kind="Service",
    plural="services",
    short_name="chsvc",
    description="Replicas and an endpoint that serve the data of a warehouse.",
    spec=service_spec.SPEC,
    status=schema_of(ServiceStatus, description="Observed state of the service."),
    rules=[short_name_rule("service", MAX_SERVICE_NAME_LENGTH)],
    columns=[
        column("Warehouse", ".spec.warehouse"),
        column("Role", ".spec.role"),
        column("Access", ".spec.access"),
        column("Phase", ".status.phase"),
        column("Ready", ".status.readyReplicas", "integer"),
        column("Wanted", ".spec.replicas", "integer"),
        column("Size", ".status.size"),
        column("Step", ".status.op.state", wide=True),
        column("Reason", ".status.conditions[?(@.type=='Ready')].reason", wide=True),
        column("Version", ".status.version", wide=True),
        column("Called", ".spec.displayName", wide=True),
        column("Age", ".metadata.creationTimestamp", "date"),
    ],
)

BACKUP = crd(
    kind="Backup",
    plural="backups",
    short_name="chbak",
    description="One backup of a warehouse. Its files go when it expires, or with"
    " `byoc backup delete`.",
    spec=schema_of(BackupSpec, description="What to back up."),
    status=schema_of(BackupStatus, description="Observed state of this backup."),
    columns=[
        column("Warehouse", ".spec.warehouse"),
        column("Phase", ".status.phase"),
        column("Type", ".status.type"),
        column("Bytes", ".status.sizeBytes", "integer"),
        column("Seconds", ".status.durationSeconds", "integer"),
        column("Finished", ".status.finishedAt", "date"),
        column("Reason", ".status.reason", wide=True),
        column("Base", ".status.base", wide=True),
        column("Replica", ".status.replica", wide=True),
        column("Location", ".status.location", wide=True),
        column("Expires", ".status.expiresAt", wide=True),
        column("Age", ".metadata.creationTimestamp", "date"),
    ],
)

PIPE = crd(
    kind="Pipe",
    plural="pipes",
    short_name="chpipe",
    description="Loads rows from a bucket, Kafka or PostgreSQL. Deleting it keeps the tables.",
    spec=pipe.SPEC,
    status=schema_of(PipeStatus, description="Written by the controller."),
    rules=[short_name_rule("pipe", pipe.MAX_PIPE_NAME_LENGTH)],
    columns=[
        column("Service", ".spec.service"),
        column("Table", ".spec.destination.table"),
        column("Phase", ".status.phase"),
        column("Reason", ".status.reason"),
        column("Rows a minute", ".status.rowsPerMinute", "integer"),
        column("Message", ".status.message", wide=True),
        column("Age", ".metadata.creationTimestamp", "date"),
    ],
)

ACCESS_REQUEST = crd(
    kind="AccessRequest",
    plural="accessrequests",
    short_name="chreq",
    description="A request for time-limited access to a service or to the infrastructure.",
    spec=schema_of(RequestSpec, description="Who asks for which access."),
    status=schema_of(RequestStatus, description="Observed state of the access."),
    rules=[NAME_RULE],
    columns=[
        column("Requester", ".spec.requester"),
        column("Service", ".spec.service"),
        column("Scopes", ".spec.scopes"),
        column("Phase", ".status.phase"),
        column("Expires", ".status.expiresAt"),
        column("Decided by", ".status.decidedBy", wide=True),
        column("Reason", ".spec.reason", wide=True),
        column("Age", ".metadata.creationTimestamp", "date"),
    ],
)

ACCESS_POLICY = crd(
    kind="AccessPolicy",
    plural="accesspolicies",
    short_name="chpol",
    description="Access that is approved in advance. Only the object with the name deployment"
    " counts; without it, every request needs a decision.",
    spec=schema_of(
        AccessPolicy, description="When requests are approved without a person's decision."
    ),
    status=None,
    rules=[rule(f"self.metadata.name == '{POLICY_NAME}'", f"the name must be {POLICY_NAME}")],
    columns=[
        column("Mode", ".spec.mode"),
        column("Start", ".spec.start"),
        column("Seconds", ".spec.durationSeconds", "integer"),
        column("Set by", ".spec.setBy"),
    ],
)
