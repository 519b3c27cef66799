"""Custom resource definitions of the objects in a deployment's cluster."""

from copy import deepcopy

from clickhouse_byoc.contract.pipes import schema as pipe_schema
from clickhouse_byoc.contract.schemas import access as access_schema
from clickhouse_byoc.contract.schemas import backup as backup_schema
from clickhouse_byoc.contract.schemas import service as service_schema
from clickhouse_byoc.contract.schemas import warehouse as warehouse_schema
from clickhouse_byoc.contract.schemas.parts import Schema, column, crd


def crd_documents() -> list[Schema]:
    kinds = (WAREHOUSE, SERVICE, BACKUP, PIPE, ACCESS_REQUEST, ACCESS_POLICY)
    return [deepcopy(each) for each in kinds]


WAREHOUSE = crd(
    kind="Warehouse",
    plural="warehouses",
    short_name="wh",
    root=warehouse_schema.ROOT,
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
    root=service_schema.ROOT,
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
    root=backup_schema.ROOT,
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
    root=pipe_schema.ROOT,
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
    root=access_schema.REQUEST,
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
    root=access_schema.POLICY,
    columns=[
        column("Mode", ".spec.mode"),
        column("Start", ".spec.start"),
        column("Seconds", ".spec.durationSeconds", "integer"),
        column("Set by", ".spec.setBy"),
    ],
)
