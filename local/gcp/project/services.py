"""Service Usage: which APIs a project may call, and Google's own accounts in it."""

from __future__ import annotations

from dataclasses import replace

from clickhouse_byoc.local.gcp.access.permissions import is_role
from clickhouse_byoc.local.gcp.access.policies import policy
from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.compute.networks import add_default_network
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, failed_precondition
from clickhouse_byoc.local.gcp.store import Store, fingerprint

COLLECTION = "serviceusage.services"
NEEDED_BY = {
    "compute.googleapis.com": ("container.googleapis.com",),
}
"""Services that cannot be disabled while others are enabled."""

AGENTS = {
    "compute": "compute-system",
    "container": "container-engine-robot",
    "storage": "gs-project-accounts",
}
"""Domains of service agents that have another name than gcp-sa-<service>."""


def service_document(call: Call, service: str) -> Document:
    number = call.cloud.projects.number_of(call.project)
    enabled = call.cloud.projects.is_enabled(call.project, service)
    return {
        "config": {"name": service},
        "name": f"projects/{number}/services/{service}",
        "parent": f"projects/{number}",
        "state": "ENABLED" if enabled else "DISABLED",
    }


def service_of(call: Call) -> str:
    return call.resource.rpartition("/")[2]


def get(call: Call) -> Document:
    return service_document(call, service_of(call))


def list_services(call: Call) -> Document:
    below = f"serviceusage/projects/{call.project}/services/"
    names = sorted(
        entry.name.rpartition("/")[2] for entry in call.store.entries_of(COLLECTION, below)
    )
    return {"services": [service_document(call, name) for name in names]}


def switch_on(call: Call, service: str) -> None:
    first = not call.cloud.projects.is_enabled(call.project, service)
    call.cloud.projects.enable(call.project, service)
    if not first:
        return
    role = f"roles/{service.partition('.')[0]}.serviceAgent"
    if is_role(role):
        agent = agent_of(call.cloud.projects.number_of(call.project), service)
        grant(call.store, f"cloudresourcemanager/projects/{call.project}", role, agent)
    if service == "compute.googleapis.com":
        add_default_network(replace(call, service="compute"))


def grant(store: Store, resource: str, role: str, account: str) -> None:
    """Google gives each service's own account its role by itself."""
    held, member = policy(store, resource), f"serviceAccount:{account}"
    bindings = held.get("bindings", [])
    if any(binding["role"] == role and member in binding["members"] for binding in bindings):
        return
    new = held | {"bindings": [*bindings, {"role": role, "members": [member]}]}
    new["etag"] = fingerprint({**new, "after": held["etag"]})
    store.add(f"{resource}:policy", "policies", new)


def enable(call: Call) -> Document:
    service = service_of(call)
    switch_on(call, service)
    return operation(call, {"service": service_document(call, service)})


def batch_enable(call: Call) -> Document:
    services = call.body.get("serviceIds", [])
    for service in services:
        switch_on(call, service)
    return operation(call, {"services": [service_document(call, service) for service in services]})


def disable(call: Call) -> Document:
    service, projects = service_of(call), call.cloud.projects
    if not projects.is_enabled(call.project, service):
        return operation(call, {"service": service_document(call, service)})
    users = [user for user in NEEDED_BY.get(service, ()) if projects.is_enabled(call.project, user)]
    if users and not call.body.get("disableDependentServices"):
        raise failed_precondition(
            f"The service {service} is depended on by the following active service(s):"
            f" {', '.join(users)}; Please specify disable_dependent_services=true if you want to"
            " proceed with disabling all services."
        )
    for name in (service, *users):
        call.store.remove(f"serviceusage/projects/{call.project}/services/{name}")
    return operation(call, {"service": service_document(call, service)})


def operation(call: Call, response: Document) -> Document:
    name = f"operations/acf.{call.store.new_id()}"
    document = {"name": name, "response": response}
    entry = call.store.add(f"serviceusage/{name}", "operations", document, call.done_at())
    return with_status(call, entry.document, entry.ready_at)


def with_status(call: Call, document: Document, ready_at: float) -> Document:
    done = ready_at <= call.store.clock()
    return {**document, "done": True} if done else {"name": document["name"]}


def get_operation(call: Call) -> Document:
    entry = call.entry()
    if entry is None:
        raise ApiError(404, f"Operation {call.resource} not found.")
    return with_status(call, entry.document, entry.ready_at)


def agent_of(number: str, service: str) -> str:
    """The address of a service's own account in a project."""
    name = service.partition(".")[0]
    if name == "storage":
        return f"service-{number}@gs-project-accounts.iam.gserviceaccount.com"
    return f"service-{number}@{AGENTS.get(name, f'gcp-sa-{name}')}.iam.gserviceaccount.com"


def generate_identity(call: Call) -> Document:
    number = call.cloud.projects.number_of(call.project)
    email = agent_of(number, service_of(call))
    return operation(call, {"email": email, "uniqueId": call.store.new_id()})


HANDLERS: dict[str, Handler] = {
    "serviceusage.operations.get": get_operation,
    "serviceusage.services.batchEnable": batch_enable,
    "serviceusage.services.disable": disable,
    "serviceusage.services.enable": enable,
    "serviceusage.services.generateServiceIdentity": generate_identity,
    "serviceusage.services.get": get,
    "serviceusage.services.list": list_services,
}
