"""The onboarding resources as a shell script for gcloud, which can be run again after a change."""

import shlex
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from clickhouse_byoc.permissions.ci import CiSystem
from clickhouse_byoc.permissions.gcp import ci
from clickhouse_byoc.permissions.gcp.deployment import NODE, USE_ROLE, DeploymentAccount
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.gcp.onboarding import gcloud_functions as functions
from clickhouse_byoc.permissions.gcp.onboarding.plan import (
    APIS,
    IMPERSONATION,
    PURPOSES,
    AccessAccount,
    AccessRole,
    node_creators,
)
from clickhouse_byoc.permissions.gcp.rows import Condition

Command = tuple[str, ...]
NUMBER = "<project number>"
"""A placeholder for the project number, which the script looks up."""
BIND = "add-iam-policy-binding"
ACCOUNTS = ("iam", "service-accounts")
LEFT = (
    "Done. Left from earlier runs, if any: custom roles that nobody has, the identity pool,"
    " accounts of nodes and pods, and grants on a former state bucket or secrets key."
)


def gcloud(
    accounts: tuple[AccessAccount, ...],
    scope: Scope,
    pipelines: ci.Pipelines | None = None,
    deployment_accounts: tuple[DeploymentAccount, ...] = (),
) -> dict[str, Any]:
    """The parts of one script for `sh`, in order."""
    commands = [("apply", "services", "enable", *APIS), revoke_former_roles(accounts, scope)]
    for account in accounts:
        commands += access_account(account, scope)
    for each in deployment_accounts:
        commands += deployment_account(each, node_creators(accounts, scope), scope)
    commands += remove_former_accounts(accounts, scope)
    lines = [
        "set -e",
        f"project={shlex.quote(scope.project)}",
        *(functions.RETRY, functions.ACCOUNTS, functions.ROLES, functions.GRANTS),
        functions.OPERATORS,
        *map(shell_line, commands),
        *(pipeline_lines(pipelines, scope) if pipelines else ()),
        f"{shell_line(('echo', LEFT))} >&2",
    ]
    return {"commands": lines}


def revoke_former_roles(accounts: tuple[AccessAccount, ...], scope: Scope) -> Command:
    """The roles themselves stay: Google blocks the ID of a deleted role for weeks."""
    pattern = f"^{role_name(scope.role_id(''), scope)}[a-z_]+ {any_access_account(scope)}"
    kept = (grant_line(role, scope) for account in accounts for role in account.roles)
    return revoke_others(pattern, kept, scope.project, "projects")


def access_account(account: AccessAccount, scope: Scope) -> Iterator[Command]:
    email = scope.email(account.id)
    yield ("retry", "ensure_account", email, account.purpose)
    if account.description:
        yield ("apply", *ACCOUNTS, "update", email, f"--description={account.description}")
    kept = (f"{IMPERSONATION} {each}" for each in account.members)
    yield revoke_others(f"^{IMPERSONATION} ", kept, email, *ACCOUNTS)
    for role in account.roles:
        content = (f"--title={role.title}", f"--permissions={','.join(role.permissions)}")
        yield ("retry", "ensure_role", role.id, "--stage=GA", *content)
        granted = grant(role.account, role_name(role.id, scope), scope, role.condition)
        yield ("apply", "projects", BIND, scope.project, *granted)
    for each in account.members:
        _, *arguments = admit(each, IMPERSONATION, account.id, scope)
        yield ("retry", "admit_operator", *arguments)


def deployment_account(
    account: DeploymentAccount, creators: tuple[str, ...], scope: Scope
) -> Iterator[Command]:
    id_ = scope.account_id(account.suffix)
    yield ("retry", "ensure_account", scope.email(id_), account.display_name(scope.name))
    for role in account.project_roles:
        yield ("apply", "projects", BIND, scope.project, *grant(id_, role, scope))
    if account.suffix == NODE:
        kept = (f"{USE_ROLE} {member(each, scope)}" for each in creators)
        pattern = f"^{USE_ROLE} {any_access_account(scope)}"
        yield revoke_others(pattern, kept, scope.email(id_), *ACCOUNTS)
        yield from (admit(member(each, scope), USE_ROLE, id_, scope) for each in creators)


def remove_former_accounts(accounts: tuple[AccessAccount, ...], scope: Scope) -> Iterator[Command]:
    wanted = {account.id for account in accounts}
    for suffix, purpose in PURPOSES.items():
        if scope.account_id(suffix) not in wanted:
            yield ("retry", "remove_account", scope.account_email(suffix), purpose)


def pipeline_lines(pipelines: ci.Pipelines, scope: Scope) -> Iterator[str]:
    yield functions.POOLS
    yield "number=$(retry gcloud projects describe \"$project\" --format='value(projectNumber)')"
    yield from map(shell_line, identity_provider(pipelines, scope))
    yield from map(shell_line, pipeline_grants(pipelines, scope))
    wanted = ci.federation(pipelines, scope)
    pool = f"projects/{NUMBER}/locations/global/workloadIdentityPools/{wanted.pool}"
    yield shell_line(("echo", f"ciIdentityProvider: {pool}/providers/{wanted.provider}"))


def identity_provider(pipelines: ci.Pipelines, scope: Scope) -> Iterator[Command]:
    """The accounts admit the whole pool, so the provider of a former system must not stay."""
    wanted = ci.federation(pipelines, scope)
    pool = f"--workload-identity-pool={wanted.pool}"
    yield ("apply", "services", "enable", ci.TOKEN_SERVICE)
    yield ("retry", "ensure_pool", wanted.pool, f"--display-name={scope.name}: pipelines")
    for system in CiSystem:
        if system is not pipelines.system:
            yield ("retry", "remove_provider", system.value, pool)
    yield (
        *("retry", "ensure_provider", wanted.provider, pool),
        f"--issuer-uri={wanted.issuer}",
        f"--attribute-mapping={pairs(wanted.mapping)}",
        f"--attribute-condition={wanted.condition}",
    )


def pipeline_grants(pipelines: ci.Pipelines, scope: Scope) -> Iterator[Command]:
    bucket = ("apply", "storage", "buckets", BIND, f"gs://{pipelines.state_bucket}")
    for account in ci.CiAccount:
        id_ = scope.account_id(account.value)
        yield admit(ci.principals(account, NUMBER, scope), ci.FEDERATION, id_, scope)
        for each in ci.bucket_grants(account, pipelines):
            yield (*bucket, *grant(id_, each.role, scope, each.condition))
        if key := pipelines.secrets_key:
            yield ("apply", "kms", "keys", BIND, key, *grant(id_, ci.DECRYPTION, scope))


def revoke_others(pattern: str, kept: Iterable[str], resource: str, *group: str) -> Command:
    return ("retry", "revoke_others", pattern, "\n".join(kept) or "none", resource, *group)


def grant_line(role: AccessRole, scope: Scope) -> str:
    """Formats the grant as `revoke_others` compares it."""
    line = f"{role_name(role.id, scope)} {member(role.account, scope)}"
    return f"{line} {role.condition.expression}" if role.condition else line


def any_access_account(scope: Scope) -> str:
    return member(scope.account_id(f"({'|'.join(PURPOSES)})"), scope)


def admit(principal: str, role: str, account_id: str, scope: Scope) -> Command:
    granted = (f"--member={principal}", f"--role={role}", "--condition=None")
    return ("apply", *ACCOUNTS, BIND, scope.email(account_id), *granted)


def grant(account_id: str, role: str, scope: Scope, condition: Condition | None = None) -> Command:
    """Without `--condition`, gcloud prompts for one."""
    return (
        f"--member={member(account_id, scope)}",
        f"--role={role}",
        f"--condition={pairs(condition.document) if condition else 'None'}",
    )


def member(account_id: str, scope: Scope) -> str:
    return f"serviceAccount:{scope.email(account_id)}"


def role_name(role_id: str, scope: Scope) -> str:
    return f"projects/{scope.project}/roles/{role_id}"


def pairs(values: Mapping[str, str]) -> str:
    """Joins the pairs with another delimiter, because expressions contain commas."""
    return "^;^" + ";".join(f"{name}={value}" for name, value in values.items())


def shell_line(command: Command) -> str:
    return shlex.join(command).replace(NUMBER, "'\"$number\"'")
