"""Access to the customer's project, and which stack creates the service accounts."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.gcp.identifiers import Member, ServiceAccountEmail
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator
from clickhouse_byoc.permissions.gcp.deployment import IdentityKind

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig


class Granted(StrEnum):
    """Phases of a deployment in which the operator has a service account."""

    ALL = "all"
    OPERATE = "operate"
    NONE = "none"


class AccountsMadeBy(StrEnum):
    DEPLOYMENT = "deployment"
    ONBOARDING = "onboarding"


ExternalId = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[A-Za-z0-9_.-]{1,200}",
            "is not a valid external ID",
            "Use the ID of your organization in the control plane",
        )
    ),
]


Admin = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"(serviceAccount|user):[^@\s:]+@[^@\s:]+\.[a-z]+",
            "is not a user or a service account",
            "Use one such as user:ada@example.com. Give a group roles/container.admin in IAM",
        )
    ),
]


class AccessConfig(Section):
    operators: tuple[Member, ...] = Field(
        (),
        description="Principals of the operator who may impersonate the access accounts. If not"
        " set, nobody outside the project has access",
    )
    readers: tuple[Member, ...] = Field(
        (),
        description="Principals who may impersonate the read-only account, to plan and to detect"
        " drift. That account exists only if this is set",
    )
    granted: Granted = Field(
        Granted.ALL,
        description="Phases in which the operator has an access account: all; operate, after the"
        " deployment is created; none, which revokes the operator's access",
    )
    external_id: ExternalId | None = Field(
        None,
        description="ID of the control plane's organization that may use the project. An"
        " onboarding stack writes it into the description of the account that provisions",
    )
    network_write: bool = Field(
        True, description="Allow the access accounts to create and delete networks"
    )
    iam_write: bool = Field(
        True,
        description="Allow the access accounts to create the service accounts of the deployment and"
        " to grant them the named roles. Otherwise the onboarding stack creates them",
    )
    key_write: bool = Field(True, description="Allow the access accounts to create Cloud KMS keys")
    data_removal: bool = Field(
        False,
        description="Allow the account that deletes the deployment to empty disposable buckets."
        " Otherwise their owner has to empty them",
    )
    peering: bool = Field(
        False, description="Allow the access accounts to create peerings with other networks"
    )
    private_service_connect: bool = Field(
        False,
        description="Allow the access accounts to offer the services over Private Service Connect",
    )
    service_account: ServiceAccountEmail | None = Field(
        None,
        description="Access account from an onboarding stack, impersonated to apply this"
        " deployment. If not set, the caller's own permissions are used",
    )
    admins: tuple[Admin, ...] = Field(
        (),
        description="Administrators of the cluster, as user: or serviceAccount: and an address."
        " To connect, they also need roles/container.clusterViewer in the project",
    )
    pipelines: bool = Field(
        False,
        description="Whether pipelines plan and apply this deployment. Then the credentials of the"
        " environment are used as they are, so that one account can plan and another one apply",
    )
    deployment_accounts: AccountsMadeBy = Field(
        AccountsMadeBy.DEPLOYMENT,
        description="Stack that creates the service accounts of nodes and pods: deployment or"
        " onboarding",
    )
    pod_identity: IdentityKind = Field(
        IdentityKind.SERVICE_ACCOUNT,
        description="Principal that roles are granted to: the service account that a pod acts as"
        " (serviceAccount), or the pod's own Kubernetes account (direct), which needs fewer"
        " resources but does not pass VPC Service Controls. Cannot change after creation",
    )


def check_access(config: GcpStackConfig) -> Iterator[Finding]:
    access = config.access
    if config.is_onboarding:
        if not access.operators and config.pipelines is None:
            yield Finding(
                ("access", "operators"),
                "although this stack onboards an operator",
                "List the operator's principals, such as"
                " serviceAccount:deployer@operator-project.iam.gserviceaccount.com, or set"
                " byoc:pipelines",
                also=(("pipelines",),),
            )
        if access.service_account is not None:
            yield Finding(
                ("access", "serviceAccount"),
                "is set in the stack that creates this account",
                "Remove it here, and set it in the deployment's stack",
            )
        if access.admins:
            yield Finding(
                ("access", "admins"),
                "has no effect in an onboarding stack",
                "Set it in the deployment's stack",
            )
        if access.pipelines:
            yield Finding(
                ("access", "pipelines"),
                "has no effect in an onboarding stack",
                "Set it in the deployment's stack, and byoc:pipelines here",
            )
    else:
        for key, value in (("operators", access.operators), ("externalId", access.external_id)):
            if value:
                yield Finding(
                    ("access", key),
                    "has no effect in a deployment: only an onboarding stack gives access",
                    "Move it to a stack with kind: onboarding",
                )
    if access.pipelines and access.service_account is not None:
        yield Finding(
            ("access", "serviceAccount"),
            "has no effect with access.pipelines: the credentials of the environment are used",
            "Remove it, and log in with the account's permissions",
            also=(("access", "pipelines"),),
        )
    made_here = access.deployment_accounts is AccountsMadeBy.DEPLOYMENT
    if not access.iam_write and made_here:
        yield Finding(
            ("access", "deploymentAccounts"),
            "is not possible while iamWrite is false",
            "Use onboarding, so that the project's owner creates the accounts",
            also=(("access", "iamWrite"),),
        )
