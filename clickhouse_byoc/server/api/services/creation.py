"""Creates a service: in a new warehouse, in an existing one, or from a backup."""

from __future__ import annotations

from typing import Annotated, Any
from uuid import UUID

from fastapi import APIRouter, Response

from clickhouse_byoc.contract.backup_record import backup_from
from clickhouse_byoc.contract.objects import draft_service
from clickhouse_byoc.contract.stored_spec import (
    restored_warehouse_spec,
)
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.backups.backups import Backups, Source
from clickhouse_byoc.operations.backups.origin import is_written_by
from clickhouse_byoc.operations.cluster import BACKUP, WAREHOUSE, Cluster
from clickhouse_byoc.operations.facts import find_facts
from clickhouse_byoc.operations.services.creation import (
    CreatedService,
    ServiceCreation,
    ServiceRequest,
    service_spec,
)
from clickhouse_byoc.operations.warehouses.identities import find_deployment, free_identities
from clickhouse_byoc.server.api.access import (
    OrganizationAccess,
    on_organization,
    refuse_gain,
)
from clickhouse_byoc.server.api.answers import services as answers
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.infrastructures import recorder
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.bodies import (
    NewServiceBody,
)
from clickhouse_byoc.server.api.services.lifecycle import SERVICES
from clickhouse_byoc.server.clusters.cluster_state import uid_of
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
)
from clickhouse_byoc.server.identity.permissions import UNNAMED_SERVICE, Permission, named_services
from clickhouse_byoc.server.provisioning.runs.queue import takes_services
from clickhouse_byoc.server.provisioning.stack_file import Changes
from clickhouse_byoc.server.quotas import (
    largest_replicas,
    room_for_service,
)
from clickhouse_byoc.server.services.service_document import service_document
from clickhouse_byoc.warehouses.identities import NONE_FREE, remedy_for

UNKNOWN_ENCRYPTION = (
    "hasTransparentDataEncryption: The backup does not record whether its warehouse was encrypted,"
    " and that warehouse is gone. Set this field to true or false."
)

ADDED_IDENTITIES = 3

router = APIRouter()


@router.post(SERVICES)
@describe("Create a service", answers.CreatedService)
def create_service(
    access: Annotated[
        OrganizationAccess, on_organization(Permission.CREATE_SERVICE, Permission.MANAGE_SERVICE)
    ],
    asked: NewServiceBody,
) -> Response:
    """In a new warehouse, in an existing one (`dataWarehouseId`), or from a backup (`backupId`).
    The last two need your rights on the new service also on the service that has the data. Answers
    at once: wait for the state `running`."""
    infrastructure = chosen_infrastructure(access, asked)
    cluster = access.plane.clusters.cluster(infrastructure)
    refuse_unfinished(access, infrastructure)
    request = request_for(access, infrastructure, asked)
    replicas = largest_replicas(draft_service(service_spec(request, "")))
    with room_for_service(access.plane, infrastructure, replicas, request.warehouse):
        if request.warehouse is None:
            provide_identity(access, infrastructure, cluster)
        created = ServiceCreation(cluster=cluster).create(request)
    service_id = uid_of(created.service)
    access.record("service_create", service_id=service_id, after={"name": asked.name})
    return success(access.request, created_document(infrastructure, created))


def provide_identity(
    access: OrganizationAccess, infrastructure: Infrastructure, cluster: Cluster
) -> None:
    """Starts a run that adds identities if the new warehouse would find none. It waits for them."""
    deployment = find_deployment(cluster)
    if not deployment.identities or (free := free_identities(cluster, deployment)) > 0:
        return
    if infrastructure.project is not None:
        raise OperationError(NONE_FREE, remedy_for(deployment))
    wanted = len(deployment.identities) - free + ADDED_IDENTITIES
    access.plane.infrastructures.change(
        access.organization_id,
        infrastructure.id,
        None,
        Changes(spare_identities=wanted),
        recorder(access, "byoc_infrastructure_update"),
    )


def created_document(
    infrastructure: Infrastructure, created: CreatedService
) -> answers.CreatedService:
    document = service_document(infrastructure, created.service, created.warehouse)
    return answers.CreatedService(service=document, password=created.password)


def chosen_infrastructure(access: OrganizationAccess, asked: NewServiceBody) -> Infrastructure:
    """Returns the one with this id, the warehouse's, or the only one in the region."""
    found = [
        each
        for each in access.plane.clusters.infrastructures(access.organization_id)
        if each.state != InfrastructureState.TERMINATED
        and (each.cloud_provider, each.region_id) == (asked.provider, asked.region)
        and asked.byoc_id in (None, each.id)
        and (
            asked.data_warehouse_id is None or has_warehouse(access, each, asked.data_warehouse_id)
        )
    ]
    if len(found) == 1:
        return found[0]
    place = f"{asked.provider} {asked.region}"
    if found:
        ids = ", ".join(str(each.id) for each in found)
        problem = f"byocId: several infrastructures are in {place}: choose one of {ids}."
    elif asked.data_warehouse_id:
        problem = f"dataWarehouseId: there is no warehouse {asked.data_warehouse_id} in {place}."
    else:
        problem = f"region: your organization has no such infrastructure in {place}."
    raise ApiError(Problem.BAD_REQUEST, problem)


def has_warehouse(
    access: OrganizationAccess, infrastructure: Infrastructure, warehouse_id: UUID
) -> bool:
    return access.plane.clusters.state(infrastructure).find(WAREHOUSE, warehouse_id) is not None


def request_for(
    access: OrganizationAccess, infrastructure: Infrastructure, asked: NewServiceBody
) -> ServiceRequest:
    state = access.plane.clusters.state(infrastructure)
    spec: dict[str, Any] = {}
    # The API offers no way back to data that is kept, nor to delete it later. Backups stay.
    fixed = {"dataRetention": "delete"}
    encrypted = bool(asked.has_transparent_data_encryption)
    if asked.backup_id is not None:
        backup = state.find(BACKUP, asked.backup_id)
        if backup is None:
            problem = f"backupId: there is no backup {asked.backup_id} in this region."
            raise ApiError(Problem.BAD_REQUEST, problem)
        made = backup_from(backup)
        writer = state.find_by_name(WAREHOUSE, made.warehouse)
        is_original = writer is not None and is_written_by(made, writer)
        primary_id = state.primary_id(made.warehouse) if is_original else None
        require_data_rights(access, primary_id, from_backup=True)
        source = Source(backup=backup["metadata"]["name"])
        backups = Backups(cluster=access.plane.clusters.cluster(infrastructure))
        origin = backups.find_origin(source, encrypted=encrypted)
        if not origin.knows_encryption and asked.has_transparent_data_encryption is None:
            raise ApiError(Problem.BAD_REQUEST, UNKNOWN_ENCRYPTION)
        facts = find_facts(backups.cluster)
        spec = restored_warehouse_spec(origin.warehouse, facts) | {"restoreFrom": source.section()}
    elif encrypted:
        spec = {"encryption": {}}
    if asked.release_channel is not None:
        spec["channel"] = asked.release_channel
    warehouse = state.find(WAREHOUSE, asked.data_warehouse_id) if asked.data_warehouse_id else None
    if warehouse is not None:
        require_data_rights(access, state.primary_id(warehouse["metadata"]["name"]))
    return ServiceRequest(
        display_name=asked.name,
        scaling=asked.scaling(),
        admits=[each.network() for each in asked.ip_access_list],
        tags=asked.tag_values(),
        warehouse=warehouse["metadata"]["name"] if warehouse else None,
        read_only=bool(asked.is_readonly),
        mysql=bool(asked.endpoints) and asked.endpoints[-1].enabled,
        routing=asked.routing,
        warehouse_spec=spec | fixed,
    )


def require_data_rights(
    access: OrganizationAccess, primary_id: UUID | None, *, from_backup: bool = False
) -> None:
    """Checks the caller's rights on the service whose data the new one gets. If that service is
    deleted, its ID is unknown, so the limits on every deleted service count."""
    organization_id = access.organization_id
    if primary_id is None:
        present = {
            uid_of(each.document) for each in access.plane.clusters.services(organization_id)
        }
        originals = named_services(access.caller.policies[organization_id]) - present
    else:
        originals = {primary_id}
    for original in sorted(originals):
        refuse_gain(access.caller, organization_id, original=original, copy=UNNAMED_SERVICE)
        if from_backup:
            access.require(Permission.VIEW_BACKUPS, original)


def refuse_unfinished(access: OrganizationAccess, infrastructure: Infrastructure) -> None:
    with access.plane.database.read() as session:
        if not takes_services(session, infrastructure.id):
            raise ApiError(
                Problem.CONFLICT,
                f"{infrastructure.display_name} takes no services, because its first build or its"
                " deletion has failed. Retry that, or change the infrastructure to apply it again.",
            )
