"""The onboarding resources as a Terraform configuration in JSON."""

import hashlib
import re
from typing import Any

from clickhouse_byoc.permissions.gcp.ci import Pipelines
from clickhouse_byoc.permissions.gcp.deployment import NODE, USE_ROLE, DeploymentAccount
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.gcp.onboarding.plan import (
    APIS,
    IMPERSONATION,
    AccessAccount,
    AccessRole,
    node_creators,
)
from clickhouse_byoc.permissions.gcp.onboarding.terraform_ci import (
    PROVIDER,
    Resources,
    pipeline_resources,
)

AFTER_SERVICES = (
    "google_iam_workload_identity_pool",
    "google_project_iam_custom_role",
    "google_service_account",
)


def terraform(
    accounts: tuple[AccessAccount, ...],
    scope: Scope,
    pipelines: Pipelines | None = None,
    deployment_accounts: tuple[DeploymentAccount, ...] = (),
) -> dict[str, Any]:
    project = {"project": scope.project}
    resources: dict[str, dict[str, Any]] = {
        "google_project_service": {
            api.partition(".")[0]: {**project, "service": api, "disable_on_destroy": False}
            for api in APIS
        },
        "google_service_account": {
            key(each.id): {**project, "account_id": each.id, "display_name": each.purpose}
            | ({"description": each.description} if each.description else {})
            for each in accounts
        },
        "google_project_iam_custom_role": {},
        "google_project_iam_member": {},
        "google_service_account_iam_member": {},
    }
    for account in accounts:
        for role in account.roles:
            resources["google_project_iam_custom_role"][role.id] = {
                **project,
                "role_id": role.id,
                "title": role.title,
                "permissions": list(role.permissions),
            }
            resources["google_project_iam_member"][role.id] = member(role, project)
        for principal in account.members:
            resources["google_service_account_iam_member"][member_key(account.id, principal)] = {
                "service_account_id": f"${{google_service_account.{key(account.id)}.name}}",
                "role": IMPERSONATION,
                "member": principal,
            }
    for each in deployment_accounts:
        for kind, made in account_resources(each, node_creators(accounts, scope), scope).items():
            resources[kind].update(made)
    for kind, made in (pipeline_resources(pipelines, scope) if pipelines else {}).items():
        resources.setdefault(kind, {}).update(made)
    wait_for_services(resources)
    return {
        "terraform": {"required_providers": {"google": {"source": "hashicorp/google"}}},
        "resource": {kind: made for kind, made in resources.items() if made},
        **({"output": {"ciIdentityProvider": {"value": PROVIDER}}} if pipelines else {}),
    }


def wait_for_services(resources: Resources) -> None:
    """A new project has IAM disabled. All other resources refer to those that wait here."""
    services = [f"google_project_service.{name}" for name in resources["google_project_service"]]
    for kind in AFTER_SERVICES:
        for resource in resources.get(kind, {}).values():
            resource["depends_on"] = services


def account_resources(
    account: DeploymentAccount, creators: tuple[str, ...], scope: Scope
) -> Resources:
    """An account of nodes or pods. The deployment grants its roles on buckets and keys."""
    id_, project = scope.account_id(account.suffix), {"project": scope.project}
    name, title = key(id_), account.display_name(scope.name)
    return {
        "google_service_account": {name: {**project, "account_id": id_, "display_name": title}},
        "google_project_iam_member": {
            f"{name}_{role.rpartition('.')[2]}": {
                **project,
                "role": role,
                "member": f"${{google_service_account.{name}.member}}",
            }
            for role in account.project_roles
        },
        "google_service_account_iam_member": {
            f"{name}_{key(creator)}": {
                "service_account_id": f"${{google_service_account.{name}.name}}",
                "role": USE_ROLE,
                "member": f"${{google_service_account.{key(creator)}.member}}",
            }
            for creator in creators
            if account.suffix == NODE
        },
    }


def member(role: AccessRole, project: dict[str, str]) -> dict[str, Any]:
    condition = role.condition
    limit = {"title": condition.title, "expression": condition.expression} if condition else None
    return {
        **project,
        "role": f"${{google_project_iam_custom_role.{role.id}.name}}",
        "member": f"${{google_service_account.{key(role.account)}.member}}",
        **({"condition": limit} if limit else {}),
    }


def member_key(account_id: str, principal: str) -> str:
    """The key does not depend on position. Otherwise a principal that moves in the list would be
    granted and revoked at once."""
    digest = hashlib.sha256(principal.encode()).hexdigest()[:8]
    return f"{key(account_id)}_{re.sub(r'[^A-Za-z0-9]+', '_', principal)}_{digest}"


def key(account_id: str) -> str:
    """Names of resources in Terraform."""
    return account_id.replace("-", "_")
