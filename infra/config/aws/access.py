"""Access to the customer's account, and which stack creates the roles."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.aws.identifiers import ARN, AccountId, Region, RoleArn
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig


class Granted(StrEnum):
    """Phases of a deployment in which the operator has a role."""

    ALL = "all"
    OPERATE = "operate"
    NONE = "none"


class RolesMadeBy(StrEnum):
    DEPLOYMENT = "deployment"
    ONBOARDING = "onboarding"


ExternalId = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[\w+=,.@:/-]{8,1224}",
            "is not a valid external ID",
            "Use the external ID from the operator: 8 to 1224 letters, digits or +=,.@:/-",
        )
    ),
]

PrincipalPattern = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"(?=.*[\w+=,.@-]{4})[\w+=,.@*?/-]{1,128}",
            "is not a valid role name pattern",
            "Use a role name, with * for the part that varies, such as *-CrossplaneWorkloadRole",
        )
    ),
]

ProfileName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"(?!default$)[A-Za-z0-9_.-]{1,64}",
            "is not a valid profile name here",
            "Use letters, digits or _.- characters, such as byoc-acme, but not default",
        )
    ),
]

RoleName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[\w+=,.@-]{1,52}",
            "is not a valid role name",
            "Use 1 to 52 letters, digits or +=,.@- characters",
        )
    ),
]


PolicyArn = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            ARN + r"iam::(\d{12}|aws):policy/[\w+=,.@/-]+",
            "is not a valid policy ARN",
            "Use an ARN such as arn:aws:iam::111111111111:policy/name",
        )
    ),
]


class AccessConfig(Section):
    operator_account: AccountId | None = Field(
        None,
        description="AWS account of the operator who may assume the access role. If not set,"
        " nobody outside the account has access",
    )
    operator_principal: PrincipalPattern = Field(
        "*-CrossplaneWorkloadRole",
        description="Roles in the operator's account that may assume the access role. Without an"
        " operator, it narrows who in your own account may, and has no default",
    )
    reading_principal: PrincipalPattern | None = Field(
        None,
        description="Roles in the operator's account that may assume the read-only role, to"
        " plan and to detect drift. That role exists only if this or pipelines is"
        " set",
    )
    external_id: ExternalId | None = Field(
        None, description="External ID agreed with the operator, required to assume the access role"
    )
    granted: Granted = Field(
        Granted.ALL,
        description="Phases in which the operator has a role: all; operate, after the"
        " deployment is created; none, which revokes the operator's access",
    )
    role_name: RoleName = Field(
        "ClickHouseManagementRole",
        description="Name of the access role. The roles for provisioning and deprovisioning"
        " have the same name with the phase appended",
    )
    session_hours: int = Field(
        1, ge=1, le=12, description="Maximum session duration of the access role, in hours"
    )
    network_write: bool = Field(
        True, description="Allow the access role to create and delete networks"
    )
    iam_write: bool = Field(
        True,
        description="Allow the access role to create the roles of the deployment, within the"
        " permissions boundary. Otherwise the onboarding stack creates them",
    )
    key_write: bool = Field(
        True, description="Allow the access role to create KMS keys and to schedule their deletion"
    )
    peering: bool = Field(False, description="Allow the access role to request VPC peerings")
    hub: bool = Field(
        False, description="Allow the access role to attach the VPC to a transit gateway"
    )
    private_link: bool = Field(
        False,
        description="Allow the access role to offer the private load balancer to other VPCs",
    )
    backup_replica_region: Region | None = Field(
        None,
        description="Region to which the access role may have backups copied; none if not set",
    )
    data_removal: bool = Field(
        False,
        description="Allow the role that deletes the deployment to empty disposable buckets."
        " Otherwise their owner has to empty them. It can never empty guarded"
        " buckets",
    )
    role_arn: RoleArn | None = Field(
        None,
        description="Access role from an onboarding stack, used to apply this deployment. If"
        " not set, the caller's own permissions are used and this stack creates the"
        " access layer",
    )
    profile: ProfileName | None = Field(
        None,
        description="AWS profile that provides the permissions of roleArn, so that the program"
        " does not assume the role itself. The plan is then the same for the"
        " read-only role and the access role. `byoc` configures the profile if the"
        " AWS configuration has none with this name",
        examples=["byoc-acme"],
    )
    deployment_roles: RolesMadeBy = Field(
        RolesMadeBy.DEPLOYMENT,
        description="Stack that creates the roles of nodes and pods: deployment or onboarding",
    )
    permissions_boundary: PolicyArn | None = Field(
        None,
        description="Permissions boundary that your account requires. Every role gets it in place"
        " of ours. Set the same one in the onboarding stack",
    )


def check_operator(config: AwsStackConfig) -> Iterator[Finding]:
    """The operator's access, and the role that applies the deployment."""
    access = config.access
    if access.operator_account is not None and access.external_id is None:
        yield Finding(
            ("access", "externalId"),
            "although operatorAccount is set",
            "Set it to the external ID from the operator",
            also=(("access", "operatorAccount"),),
        )
    if config.is_onboarding and access.operator_account is None and config.pipelines is None:
        yield Finding(
            ("access", "operatorAccount"),
            "although this stack onboards an operator",
            'Set it to the operator\'s account in quotes, such as "222222222222", or set'
            " byoc:pipelines",
            also=(("pipelines",),),
        )
    if access.role_arn is None:
        if access.profile is not None:
            yield Finding(
                ("access", "profile"),
                "has no effect without access.roleArn",
                "Set roleArn to the role from the onboarding stack, or remove the profile",
                also=(("access", "roleArn"),),
            )
        return
    if config.is_onboarding:
        yield Finding(
            ("access", "roleArn"),
            "is set in the stack that creates this role",
            "Remove it here, and set it in the deployment's stack",
        )
    if access.role_arn.split(":")[4] != config.account:
        yield Finding(
            ("access", "roleArn"),
            f"is not a role in account {config.account}",
            f"Use a role in account {config.account}",
            also=(("account",),),
        )


def check_boundary(config: AwsStackConfig) -> Iterator[Finding]:
    arn = config.access.permissions_boundary
    if arn is not None and arn.split(":")[4] not in (config.account, "aws"):
        yield Finding(
            ("access", "permissionsBoundary"),
            f"is not a policy in account {config.account}",
            f"Use its copy in account {config.account}",
            also=(("account",),),
        )


def boundary_notes(config: AwsStackConfig) -> Iterator[str]:
    access = config.access
    if access.permissions_boundary and access.operator_account and access.iam_write:
        yield (
            "byoc:access.permissionsBoundary replaces our boundary, so the operator can create"
            " roles with every permission that yours allows. To prevent that, set iamWrite: false"
            " and deploymentRoles: onboarding"
        )


def check_role_makers(config: AwsStackConfig) -> Iterator[Finding]:
    """Exactly one stack creates the roles of nodes and pods, and it must be allowed to."""
    access = config.access
    made_here = access.deployment_roles is RolesMadeBy.DEPLOYMENT
    if access.operator_account is not None and not access.iam_write and made_here:
        yield Finding(
            ("access", "deploymentRoles"),
            "is not possible while iamWrite is false",
            "Use onboarding, so that the customer creates the roles",
            also=(("access", "iamWrite"),),
        )
    if not made_here and not config.is_onboarding and access.role_arn is None:
        yield Finding(
            ("access", "deploymentRoles"),
            "means that an onboarding stack created the roles, but roleArn is not set",
            "Use deployment, or set roleArn to the role from the onboarding stack",
            also=(("access", "roleArn"),),
        )
