"""Pipelines: jobs of one repository act as service accounts, without stored keys."""

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_gcp import iam, kms, organizations, projects, serviceaccount, storage

from clickhouse_byoc.components.gcp.accounts import short
from clickhouse_byoc.permissions.gcp.ci import (
    DECRYPTION,
    FEDERATION,
    TOKEN_SERVICE,
    CiAccount,
    Pipelines,
    bucket_grants,
    federation,
    principals,
)
from clickhouse_byoc.permissions.gcp.names import Scope


@dataclass(frozen=True, kw_only=True)
class CiAccountsArgs:
    scope: Scope
    pipelines: Pipelines
    emails: Mapping[str, pulumi.Output[str]]
    """Addresses of the access accounts, by ID."""
    after: tuple[pulumi.Resource, ...] = ()


class CiAccounts(pulumi.ComponentResource):
    """Lets the jobs use the accounts, and the accounts use the state of the stacks."""

    emails: Mapping[str, pulumi.Output[str]]
    """The keys are the purposes: preview and apply."""
    provider_name: pulumi.Output[str]
    """The name contains the project number, as pipelines require."""

    def __init__(
        self, name: str, args: CiAccountsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:CiAccounts", name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        found = organizations.get_project_output(
            project_id=args.scope.project,
            opts=pulumi.InvokeOutputOptions(parent=self, depends_on=list(args.after)),
        )
        pool = self._create_pool()
        wanted = federation(args.pipelines, args.scope)
        path = f"/locations/global/workloadIdentityPools/{wanted.pool}/providers/{wanted.provider}"
        self.provider_name = pulumi.Output.concat("projects/", found.number, path)
        self.emails = {
            account.value.removeprefix("ci-"): args.emails[args.scope.account_id(account.value)]
            for account in CiAccount
        }
        for account, email in zip(CiAccount, self.emails.values(), strict=True):
            self._admit(account, email, found.number, pool)
            self._open_state(account, pulumi.Output.concat("serviceAccount:", email))
        self.register_outputs({"emails": dict(self.emails), "provider_name": self.provider_name})

    def _create_pool(self) -> iam.WorkloadIdentityPoolProvider:
        scope, wanted = self._args.scope, federation(self._args.pipelines, self._args.scope)
        enabled = projects.Service(
            f"{self._name}-sts",
            project=scope.project,
            service=TOKEN_SERVICE,
            disable_on_destroy=False,
            opts=self._child,
        )
        pool = iam.WorkloadIdentityPool(
            f"{self._name}-pool",
            workload_identity_pool_id=wanted.pool,
            project=scope.project,
            display_name=f"{scope.name}: pipelines",
            opts=pulumi.ResourceOptions(parent=self, depends_on=[enabled, *self._args.after]),
        )
        return iam.WorkloadIdentityPoolProvider(
            f"{self._name}-provider",
            workload_identity_pool_id=pool.workload_identity_pool_id,
            workload_identity_pool_provider_id=wanted.provider,
            project=scope.project,
            attribute_mapping=wanted.mapping,
            attribute_condition=wanted.condition,
            oidc={"issuer_uri": wanted.issuer},
            opts=self._child,
        )

    def _admit(
        self,
        account: CiAccount,
        email: pulumi.Output[str],
        project_number: pulumi.Output[str],
        provider: pulumi.Resource,
    ) -> None:
        scope = self._args.scope
        serviceaccount.IAMMember(
            f"{self._name}-{account.value}-jobs",
            service_account_id=pulumi.Output.concat(
                f"projects/{scope.project}/serviceAccounts/", email
            ),
            role=FEDERATION,
            member=project_number.apply(lambda number: principals(account, str(number), scope)),
            opts=pulumi.ResourceOptions(parent=self, depends_on=[provider]),
        )

    def _open_state(self, account: CiAccount, member: pulumi.Output[str]) -> None:
        pipelines = self._args.pipelines
        for grant in bucket_grants(account, pipelines):
            storage.BucketIAMMember(
                f"{self._name}-{account.value}-{short(grant.role)}",
                bucket=pipelines.state_bucket,
                role=grant.role,
                member=member,
                condition=grant.condition.document if grant.condition else None,
                opts=self._child,
            )
        if pipelines.secrets_key:
            kms.CryptoKeyIAMMember(
                f"{self._name}-{account.value}-secrets",
                crypto_key_id=pipelines.secrets_key,
                role=DECRYPTION,
                member=member,
                opts=self._child,
            )
