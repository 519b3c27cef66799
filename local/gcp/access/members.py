"""Validates the members of IAM policies: each must be a principal that Google knows."""

from __future__ import annotations

import re

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.errors import ApiError, failed_precondition, invalid

PLAIN = re.compile(r"(user|group):[^@\s]+@[\w.-]+|domain:[\w.-]+|allUsers|allAuthenticatedUsers")
ACCOUNT = re.compile(r"serviceAccount:(?P<name>[^@\s]+)@(?P<domain>[\w.-]+)")
WORKLOAD = re.compile(r"serviceAccount:(?P<pool>[\w-]+\.svc\.id\.goog)\[[^/\]]+/[^/\]]+\]")
FEDERATED_MEMBER = re.compile(
    r"principal(Set)?://iam\.googleapis\.com/projects/(?P<number>\d+)/locations/global/"
    r"workloadIdentityPools/(?P<pool>[^/]+)/.+"
)
BASIC = re.compile(r"project(Owner|Editor|Viewer):[\w-]+")
AGENTS = {
    "compute-system": "compute",
    "container-engine-robot": "container",
    "gs-project-accounts": "storage",
}
OWN_DOMAIN = ".iam.gserviceaccount.com"
NOT_PERMITTED = (
    "One or more users named in the policy do not belong to a permitted customer, perhaps due to an"
    " organization policy."
)


def require_member(call: Call, member: str) -> None:
    if is_foreign(call, member):
        raise failed_precondition(NOT_PERMITTED)
    if member.startswith("deleted:") or PLAIN.fullmatch(member) or BASIC.fullmatch(member):
        return None
    if found := WORKLOAD.fullmatch(member):
        return require_pool(call, found["pool"].partition(".")[0], found["pool"])
    if found := FEDERATED_MEMBER.fullmatch(member):
        return require_pool(call, call.cloud.projects.id_of(found["number"]), found["pool"])
    if found := ACCOUNT.fullmatch(member):
        return require_account(call, found["name"], found["domain"])
    raise invalid(f"Invalid member {member}: it has no form that IAM knows.", "badRequest")


def is_foreign(call: Call, member: str) -> bool:
    """The organization consists of the settings' domains and the first project."""
    settings = call.cloud.settings
    if settings.member_domains is None:
        return False
    if account := ACCOUNT.fullmatch(member):
        owner = account["domain"].removesuffix(OWN_DOMAIN)
        return owner != settings.project and call.store.find(project_entry(owner)) is not None
    domain = re.split("[:@]", member)[-1]
    return bool(PLAIN.fullmatch(member)) and domain not in settings.member_domains


def project_entry(project: str) -> str:
    return f"cloudresourcemanager/projects/{project}"


def require_pool(call: Call, project: str, pool: str) -> None:
    """GKE's own pool comes with the first cluster that has Workload Identity."""
    path = f"projects/{project}/locations/global/workloadIdentityPools/{pool}"
    found = call.store.find(f"iam/{path}")
    if found is None or found.document.get("state") == "DELETED":
        raise ApiError(
            400,
            f"Identity Pool does not exist ({pool}). Please check that you specified a valid"
            " resource name as returned in the `name` attribute in the configuration API.",
        )


def require_account(call: Call, name: str, domain: str) -> None:
    if not is_account(call, name, domain):
        raise ApiError(400, f"Service account {name}@{domain} does not exist.")


def is_account(call: Call, name: str, domain: str) -> bool:
    """Accepts a project's own accounts, and Google's once their service is enabled."""
    projects = call.cloud.projects
    if domain in ("developer.gserviceaccount.com", "cloudservices.gserviceaccount.com"):
        return name.partition("-")[0] in projects.by_number
    owner = domain.removesuffix(OWN_DOMAIN)
    if call.store.find(f"iam/projects/{owner}/serviceAccounts/{name}@{domain}"):
        return True
    service = AGENTS.get(owner, owner.removeprefix("gcp-sa-"))
    project = projects.by_number.get(name.removeprefix("service-"), "")
    return bool(project) and projects.is_enabled(project, f"{service}.googleapis.com")
