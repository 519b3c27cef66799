"""The onboarding resources as a Terraform configuration in JSON."""

from typing import Any

from permissions.gcp.ci import Pipelines
from permissions.gcp.deployment import NODE, USE_ROLE, DeploymentAccount
from permissions.gcp.names import Scope
from permissions.gcp.onboarding.plan import (
    APIS,
    IMPERSONATION,
    AccessAccount,
    AccessRole,
    node_creators,
)
from permissions.gcp.onboarding.terraform_ci import Resources, pipeline_resources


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
        for index, principal in enumerate(account.members):
            resources["google_service_account_iam_member"][f"{key(account.id)}_{index}"] = {
                "service_account_id": f"${{google_service_account.{key(account.id)}.name}}",
                "role": IMPERSONATION,
                "member": principal,
            }
    for each in deployment_accounts:
        for kind, made in account_resources(each, node_creators(accounts, scope), scope).items():
            resources[kind].update(made)
    for kind, made in (pipeline_resources(pipelines, scope) if pipelines else {}).items():
        resources.setdefault(kind, {}).update(made)
    return {
        "terraform": {"required_providers": {"google": {"source": "hashicorp/google"}}},
        **(
            {"data": {"google_project": {"this": {"project_id": scope.project}}}}
            if pipelines
            else {}
        ),
        "resource": {kind: made for kind, made in resources.items() if made},
    }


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


def key(account_id: str) -> str:
    """Names of resources in Terraform."""
    return account_id.replace("-", "_")
