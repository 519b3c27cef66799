"""The onboarding resources as commands of gcloud."""

import shlex
from collections.abc import Iterator, Mapping
from typing import Any

from permissions.gcp import ci
from permissions.gcp.deployment import NODE, USE_ROLE, DeploymentAccount
from permissions.gcp.names import Scope
from permissions.gcp.onboarding.plan import APIS, IMPERSONATION, AccessAccount, node_creators
from permissions.gcp.rows import Condition

Command = tuple[str, ...]
NUMBER = "<project number>"
"""The shell looks it up."""
BIND = "add-iam-policy-binding"


def gcloud(
    accounts: tuple[AccessAccount, ...],
    scope: Scope,
    pipelines: ci.Pipelines | None = None,
    deployment_accounts: tuple[DeploymentAccount, ...] = (),
) -> dict[str, Any]:
    """The commands in order. Each can be pasted into a shell."""
    commands = [in_project(scope, "services", "enable", *APIS)]
    for account in accounts:
        commands += access_account(account, scope)
    for each in deployment_accounts:
        commands += deployment_account(each, node_creators(accounts, scope), scope)
    if pipelines:
        commands += [*identity_provider(pipelines, scope), *pipeline_grants(pipelines, scope)]
    return {"commands": [shell_line(command, scope) for command in commands]}


def access_account(account: AccessAccount, scope: Scope) -> Iterator[Command]:
    yield create_account(account.id, account.purpose, scope)
    for role in account.roles:
        content = (f"--title={role.title}", f"--permissions={','.join(role.permissions)}")
        yield in_project(scope, "iam", "roles", "create", role.id, *content)
        name = f"projects/{scope.project}/roles/{role.id}"
        yield ("projects", BIND, scope.project, *grant(role.account, name, scope, role.condition))
    for member in account.members:
        yield admit(member, IMPERSONATION, account.id, scope)


def deployment_account(
    account: DeploymentAccount, creators: tuple[str, ...], scope: Scope
) -> Iterator[Command]:
    id_ = scope.account_id(account.suffix)
    yield create_account(id_, account.display_name(scope.name), scope)
    for role in account.project_roles:
        yield ("projects", BIND, scope.project, *grant(id_, role, scope))
    for creator in creators if account.suffix == NODE else ():
        yield admit(f"serviceAccount:{scope.email(creator)}", USE_ROLE, id_, scope)


def identity_provider(pipelines: ci.Pipelines, scope: Scope) -> Iterator[Command]:
    wanted, pools = ci.federation(pipelines, scope), ("iam", "workload-identity-pools")
    yield in_project(scope, "services", "enable", ci.TOKEN_SERVICE)
    yield in_project(scope, *pools, "create", wanted.pool, "--location=global")
    yield in_project(
        scope,
        *(*pools, "providers", "create-oidc", wanted.provider, "--location=global"),
        f"--workload-identity-pool={wanted.pool}",
        f"--issuer-uri={wanted.issuer}",
        f"--attribute-mapping={pairs(wanted.mapping)}",
        f"--attribute-condition={wanted.condition}",
    )


def pipeline_grants(pipelines: ci.Pipelines, scope: Scope) -> Iterator[Command]:
    bucket = ("storage", "buckets", BIND, f"gs://{pipelines.state_bucket}")
    for account in ci.CiAccount:
        id_ = scope.account_id(account.value)
        yield admit(ci.principals(account, NUMBER, scope), ci.FEDERATION, id_, scope)
        for each in ci.bucket_grants(account, pipelines):
            yield (*bucket, *grant(id_, each.role, scope, each.condition))
        if pipelines.secrets_key:
            yield ("kms", "keys", BIND, pipelines.secrets_key, *grant(id_, ci.DECRYPTION, scope))


def create_account(id_: str, title: str, scope: Scope) -> Command:
    return in_project(scope, "iam", "service-accounts", "create", id_, f"--display-name={title}")


def admit(member: str, role: str, account_id: str, scope: Scope) -> Command:
    account = ("iam", "service-accounts", BIND, scope.email(account_id))
    return in_project(scope, *account, f"--member={member}", f"--role={role}")


def grant(account_id: str, role: str, scope: Scope, condition: Condition | None = None) -> Command:
    """Without `--condition`, gcloud asks."""
    return (
        f"--member=serviceAccount:{scope.email(account_id)}",
        f"--role={role}",
        f"--condition={pairs(condition.document) if condition else 'None'}",
    )


def pairs(values: Mapping[str, str]) -> str:
    """With another delimiter, because expressions contain commas."""
    return "^;^" + ";".join(f"{name}={value}" for name, value in values.items())


def in_project(scope: Scope, *words: str) -> Command:
    return (*words, f"--project={scope.project}")


def shell_line(command: Command, scope: Scope) -> str:
    lookup = f"gcloud projects describe {scope.project} --format='value(projectNumber)'"
    return shlex.join(["gcloud", *command]).replace(NUMBER, f"'\"$({lookup})\"'")
