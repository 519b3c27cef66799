"""Service accounts of nodes and pods, and the roles that they get."""

from collections.abc import Mapping
from dataclasses import dataclass, field

import pulumi
from pulumi_gcp import dns, projects, serviceaccount, storage

from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.skipped import unknown_if_skipped
from clickhouse_byoc.components.waiting import once
from clickhouse_byoc.permissions.gcp.deployment import (
    BUCKET_ROLES,
    COLLECTOR,
    IDENTITY_ROLE,
    NODE,
    USE_ROLE,
    DeploymentAccount,
    IdentityKind,
    KubernetesAccount,
    Needs,
    collector_condition,
    created_accounts,
    needed_accounts,
)
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.names import BucketPurpose


@dataclass(frozen=True, kw_only=True)
class AccountsArgs:
    scope: Scope
    """The name and the place from which the names of the resources follow."""
    features: frozenset[Needs]
    """The optional features whose accounts and roles are created."""
    pod_identity: IdentityKind = IdentityKind.SERVICE_ACCOUNT
    """Whether pods act as service accounts, or get their roles directly."""
    creators_of_nodes: Mapping[str, pulumi.Input[str]] = field(default_factory=dict)
    """Addresses of accounts that may create nodes, by ID; not needed with such a role in the
    project."""
    only: frozenset[str] | None = None
    """Limits the accounts to these, such as `metrics` for `Monitoring` in your own cluster."""
    after: tuple[pulumi.Resource, ...] = ()
    """Resources that must exist first."""


class Accounts(pulumi.ComponentResource):
    """Accounts have no keys: nodes and pods get short-lived tokens."""

    emails: Mapping[str, pulumi.Output[str]]
    """The keys are account suffixes. An email resolves only after the account has its project
    roles."""

    def __init__(
        self, name: str, args: AccountsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:Accounts", name, None, opts)
        self._name, self._scope = name, args.scope
        self._child = pulumi.ResourceOptions(parent=self, depends_on=list(args.after))
        accounts = limit_to(args.only, created_accounts(args.features, args.pod_identity))
        self.emails = {account.suffix: self._create(account) for account in accounts}
        for id_, email in args.creators_of_nodes.items():
            serviceaccount.IAMMember(
                f"{name}-node-{id_}",
                service_account_id=pulumi.Output.concat(
                    f"projects/{args.scope.project}/serviceAccounts/", self.emails[NODE]
                ),
                role=USE_ROLE,
                member=pulumi.Output.concat("serviceAccount:", email),
                opts=self._child,
            )
        self.register_outputs({"emails": dict(self.emails)})

    def _create(self, account: DeploymentAccount) -> pulumi.Output[str]:
        made = serviceaccount.Account(
            f"{self._name}-{account.suffix}",
            account_id=self._scope.account_id(account.suffix),
            project=self._scope.project,
            display_name=account.display_name(self._scope.name),
            opts=self._child,
        )
        granted = [
            projects.IAMMember(
                f"{self._name}-{account.suffix}-{short(role)}",
                project=self._scope.project,
                role=role,
                member=made.member,
                opts=self._child,
            ).member
            for role in account.project_roles
        ]
        return once(unknown_if_skipped(made.email), granted)


@dataclass(frozen=True, kw_only=True)
class GrantsArgs:
    scope: Scope
    """The name and the place from which the names of the resources follow."""
    features: frozenset[Needs]
    """The optional features, as for `Accounts`."""
    emails: Mapping[str, pulumi.Input[str]]
    """The emails of the service accounts, by suffix. Pods without one get their roles directly."""
    bucket_names: Mapping[BucketPurpose, pulumi.Input[str]]
    """The `bucket_names` of `Storage`."""
    dns_zone: pulumi.Input[str] | None = None
    """The zone in Cloud DNS, which the feature DNS needs."""
    workload_pool: pulumi.Input[str]
    """This comes from the cluster, because the pool exists only once the project has a cluster."""
    project_number: pulumi.Input[str] | None = None
    """This is only needed for pods that get their roles directly."""
    only: frozenset[str] | None = None
    """Limits the grants to these accounts, like the same argument of `Accounts`."""


class Grants(pulumi.ComponentResource):
    """Lets pods act as their accounts, and the accounts use buckets and the DNS zone."""

    members: Mapping[str, pulumi.Output[str]]
    """Accounts of pods as IAM members, by suffix."""

    def __init__(
        self, name: str, args: GrantsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:Grants", name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        members: dict[str, pulumi.Output[str]] = {}
        for account in limit_to(args.only, needed_accounts(args.features)):
            member = members[account.suffix] = self._member(account)
            for user in account.used_by if account.suffix in args.emails else ():
                self._admit(account, user)
            for purpose in account.buckets:
                self._open_bucket(account, purpose, member)
            for role in account.zone_roles:
                self._open_zone(account, role, member)
        self.members = members
        self.register_outputs({})

    def _member(self, account: DeploymentAccount) -> pulumi.Output[str]:
        if account.suffix in self._args.emails:
            return pulumi.Output.concat("serviceAccount:", self._args.emails[account.suffix])
        assert self._args.project_number is not None
        (user,) = account.used_by
        return principal(self._args.project_number, self._args.workload_pool, user)

    def _admit(self, account: DeploymentAccount, user: KubernetesAccount) -> None:
        scope, pool = self._args.scope, pulumi.Output.from_input(self._args.workload_pool)
        name = f"projects/{scope.project}/serviceAccounts/"
        serviceaccount.IAMMember(
            f"{self._name}-{account.suffix}-{user.name}",
            service_account_id=pulumi.Output.concat(name, self._args.emails[account.suffix]),
            role=IDENTITY_ROLE,
            member=pod(pool, user),
            opts=self._child,
        )

    def _open_bucket(
        self, account: DeploymentAccount, purpose: BucketPurpose, member: pulumi.Output[str]
    ) -> None:
        for role in BUCKET_ROLES:
            storage.BucketIAMMember(
                f"{self._name}-{account.suffix}-{purpose.value}-{short(role)}",
                bucket=self._args.bucket_names[purpose],
                role=role,
                member=member,
                condition=collector_condition(role) if account.suffix == COLLECTOR else None,
                opts=self._child,
            )

    def _open_zone(self, account: DeploymentAccount, role: str, member: pulumi.Output[str]) -> None:
        assert self._args.dns_zone is not None
        dns.DnsManagedZoneIamMember(
            f"{self._name}-{account.suffix}-{short(role)}",
            project=self._args.scope.project,
            managed_zone=self._args.dns_zone,
            role=role,
            member=member,
            opts=self._child,
        )


def limit_to(
    only: frozenset[str] | None, accounts: tuple[DeploymentAccount, ...]
) -> tuple[DeploymentAccount, ...]:
    suffixes = [each.suffix for each in accounts]
    if missing := sorted((only or set()) - set(suffixes)):
        right = f"with these arguments, there are: {', '.join(suffixes)}"
        raise ConfigError("only", f"{missing[0]!r} is not an account; {right}")
    return tuple(each for each in accounts if only is None or each.suffix in only)


def pod(pool: pulumi.Input[str], user: KubernetesAccount) -> pulumi.Output[str]:
    """Returns the IAM member under which pods impersonate a service account."""
    return pulumi.Output.concat("serviceAccount:", pool, f"[{user.namespace}/{user.name}]")


def principal(
    project_number: pulumi.Input[str], pool: pulumi.Input[str], user: KubernetesAccount
) -> pulumi.Output[str]:
    """Returns the pods' own IAM principal, for roles that are granted directly."""
    return pulumi.Output.concat(
        "principal://iam.googleapis.com/projects/",
        project_number,
        "/locations/global/workloadIdentityPools/",
        pool,
        f"/subject/ns/{user.namespace}/sa/{user.name}",
    )


def short(role: str) -> str:
    """objectUser for roles/storage.objectUser."""
    return role.rpartition(".")[2]
