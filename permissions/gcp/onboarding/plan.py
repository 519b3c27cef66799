"""What the project's owner creates for the operator: accounts, roles and conditional grants."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from clickhouse_byoc.permissions.gcp.ci import APPLIED_PHASES, CiAccount, Pipelines
from clickhouse_byoc.permissions.gcp.ci import PURPOSES as CI_PURPOSES
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.gcp.operator import OPERATOR_ROWS, READING_ROWS
from clickhouse_byoc.permissions.gcp.rows import GRANTABLE, Condition, Feature, Grant, Limit
from clickhouse_byoc.permissions.phases import CHANGE, Phase

IMPERSONATION = "roles/iam.serviceAccountTokenCreator"
READ = "read"
PURPOSES = {
    Phase.PROVISION.value: "Creates the deployment",
    Phase.OPERATE.value: "Changes and upgrades the deployment",
    Phase.DEPROVISION.value: "Deletes the deployment",
    READ: "Reads how the deployment is set, to plan and to look for drift",
    **{account.value: purpose for account, purpose in CI_PURPOSES.items()},
}
APIS = (
    "cloudkms.googleapis.com",
    "cloudresourcemanager.googleapis.com",
    "compute.googleapis.com",
    "container.googleapis.com",
    "dns.googleapis.com",
    "iam.googleapis.com",
    "iamcredentials.googleapis.com",
    "serviceusage.googleapis.com",
    "storage.googleapis.com",
)
"""Google's services that a deployment uses."""


@dataclass(frozen=True, kw_only=True)
class AccessRole:
    """A custom role, given to one account under one condition."""

    id: str
    title: str
    account: str
    """ID of the account that gets it."""
    permissions: tuple[str, ...]
    condition: Condition | None = None


@dataclass(frozen=True, kw_only=True)
class AccessAccount:
    id: str
    purpose: str
    members: tuple[str, ...]
    """The principals that may impersonate the account."""
    roles: tuple[AccessRole, ...]
    description: str | None = None


@dataclass(frozen=True, kw_only=True)
class OnboardingOptions:
    scope: Scope
    operators: tuple[str, ...]
    readers: tuple[str, ...] = ()
    features: frozenset[Feature] = frozenset(Feature)
    phases: frozenset[Phase] = frozenset(Phase)
    pipelines: Pipelines | None = None
    external_id: str | None = None


def access_accounts(wanted: OnboardingOptions) -> tuple[AccessAccount, ...]:
    rows = tuple(row for row in OPERATOR_ROWS if row.feature in wanted.features)
    accounts = [
        account(wanted.scope, phase.value, wanted.operators, (r for r in rows if phase in r.phases))
        for phase in Phase
        if phase in wanted.phases
    ]
    if wanted.readers:
        accounts.append(account(wanted.scope, READ, wanted.readers, READING_ROWS))
    if wanted.pipelines:
        applied = (row for row in rows if APPLIED_PHASES & wanted.phases & row.phases)
        accounts.append(account(wanted.scope, CiAccount.PREVIEW.value, (), READING_ROWS))
        accounts.append(account(wanted.scope, CiAccount.APPLY.value, (), applied))
    marked = wanted.scope.account_id(Phase.PROVISION.value)
    mark = owner_mark(wanted.external_id) if wanted.external_id else None
    return tuple(replace(e, description=mark) if e.id == marked else e for e in accounts)


def owner_mark(external_id: str) -> str:
    """Service accounts have no labels, so this is a description."""
    return f"byoc-external-id={external_id}"


def node_creators(accounts: Iterable[AccessAccount], scope: Scope) -> tuple[str, ...]:
    """IDs of the accounts that create node pools, and so must act as the account of nodes."""
    creators = {scope.account_id(each.value) for each in (*CHANGE, CiAccount.APPLY)}
    return tuple(each.id for each in accounts if each.id in creators)


def account(
    scope: Scope, suffix: str, members: tuple[str, ...], rows: Iterable[Grant]
) -> AccessAccount:
    id_ = scope.account_id(suffix)
    return AccessAccount(
        id=id_,
        purpose=PURPOSES[suffix],
        members=members,
        roles=tuple(roles(scope, suffix, id_, tuple(rows))),
    )


def roles(
    scope: Scope, suffix: str, account_id: str, rows: tuple[Grant, ...]
) -> Iterator[AccessRole]:
    """One for each limit, because a condition applies to all permissions of a role."""
    for limit in Limit:
        permissions = tuple(sorted({row.permission for row in rows if row.limit is limit}))
        if permissions:
            name = "_".join(filter(None, (suffix, limit.value)))
            yield AccessRole(
                id=scope.role_id(name),
                title=f"{scope.name}: {name.replace('_', ' ')}",
                account=account_id,
                permissions=permissions,
                condition=condition(limit, scope),
            )


def condition(limit: Limit, scope: Scope) -> Condition | None:
    buckets = f"resource.name.startsWith('projects/_/buckets/{scope.name}-{scope.project}-')"
    if limit is Limit.NONE:
        return None
    if limit is Limit.OWN_OBJECTS:
        return Condition(title="Only the deployment's buckets", expression=buckets)
    named = ", ".join(f"'{role}'" for role in GRANTABLE[limit])
    only = f"api.getAttribute('iam.googleapis.com/modifiedGrantsByRole', []).hasOnly([{named}])"
    if limit is Limit.BUCKET_ROLES:
        own = f"{only} && {buckets}"
        return Condition(title="Only named roles, on own buckets", expression=own)
    return Condition(title="Only named roles", expression=only)
