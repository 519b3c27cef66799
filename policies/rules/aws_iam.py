"""Rules for IAM roles and policies."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROLE
from clickhouse_byoc.policies.documents import statements
from clickhouse_byoc.policies.frameworks import CREDENTIALS, LEAST_PRIVILEGE, PUBLIC_ACCESS
from clickhouse_byoc.policies.rights import POLICY_TYPES
from clickhouse_byoc.policies.rule import (
    Finding,
    Parameters,
    Props,
    Rule,
    Severity,
    Stack,
    StackRule,
)
from clickhouse_byoc.policies.shapes import at


def check_assume_role_named(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        named = "*" not in statement.resources
        if statement.grants("sts:AssumeRole") and not (named or statement.conditions):
            yield (
                "The policy allows assuming every role that trusts this account, in any account."
            )


ASSUME_ROLE_NAMED = Rule(
    name="aws-iam-assume-role-named",
    severity=Severity.HIGH,
    summary="Policies that allow sts:AssumeRole list the roles that may be assumed.",
    remedy="Set Resource to role ARNs or to a pattern of role names.",
    resource_types=POLICY_TYPES,
    frameworks=LEAST_PRIVILEGE,
    check=check_assume_role_named,
)


def check_no_administrator(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        everything = "*" in statement.actions or "*:*" in statement.actions
        if statement.allows and everything and "*" in statement.resources:
            yield (
                f"The statement {statement.sid or 'without Sid'} allows every action on every"
                " resource."
            )


NO_ADMINISTRATOR = Rule(
    name="aws-iam-no-administrator",
    severity=Severity.CRITICAL,
    summary="No policy allows every action on every resource.",
    remedy=(
        'List the actions and the resources, such as "Action": "s3:GetObject",'
        ' "Resource": "arn:aws:s3:::<bucket>/*".'
    ),
    resource_types=POLICY_TYPES,
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS AWS 3.0.0 1.16",
    ),
    check=check_no_administrator,
)


def check_no_broad_managed_policy(props: Props, parameters: Parameters) -> Iterator[str]:
    name = props["policyArn"].rpartition("/")[2]
    if ":iam::aws:policy/" in props["policyArn"] and name in parameters["policies"]:
        yield f"The attachment grants the AWS managed policy {name}."


NO_BROAD_MANAGED_POLICY = Rule(
    name="aws-iam-no-broad-managed-policy",
    severity=Severity.CRITICAL,
    summary="No broad AWS managed policy is attached.",
    remedy=(
        "Attach an iam.Policy of your own that lists the required actions and resources instead."
    ),
    resource_types=(
        "aws:iam/rolePolicyAttachment:RolePolicyAttachment",
        "aws:iam/userPolicyAttachment:UserPolicyAttachment",
        "aws:iam/groupPolicyAttachment:GroupPolicyAttachment",
    ),
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS AWS 3.0.0 1.16",
    ),
    parameters={
        "policies": [
            "AdministratorAccess",
            "PowerUserAccess",
            "IAMFullAccess",
            "AmazonS3FullAccess",
            "AmazonEC2FullAccess",
            "AWSCloudShellFullAccess",
        ]
    },
    check=check_no_broad_managed_policy,
)


KINDS = (
    "aws:iam/user:User",
    "aws:iam/accessKey:AccessKey",
    "aws:iam/userLoginProfile:UserLoginProfile",
)


def check_no_lasting_credentials(stack: Stack) -> Iterator[Finding]:
    for identity in stack.all(*KINDS):
        yield identity, ("Its credentials never expire, and the Pulumi state stores their secret.")


NO_LASTING_CREDENTIALS = StackRule(
    name="aws-iam-no-lasting-credentials",
    severity=Severity.HIGH,
    summary="A deployment creates no IAM users, access keys or console passwords.",
    remedy="Use a role: EKS Pod Identity for pods, identity federation for people.",
    resource_types=(
        "aws:iam/user:User",
        "aws:iam/accessKey:AccessKey",
        "aws:iam/userLoginProfile:UserLoginProfile",
    ),
    frameworks=CREDENTIALS,
    check=check_no_lasting_credentials,
)


def check_no_not_action(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        if statement.allows and statement.not_actions:
            yield f"The policy allows every action except {', '.join(statement.not_actions)}."
        if statement.allows and statement.not_resources:
            yield (
                f"The policy applies to every resource except {', '.join(statement.not_resources)}."
            )


NO_NOT_ACTION = Rule(
    name="aws-iam-no-not-action",
    severity=Severity.HIGH,
    summary="No policy uses NotAction or NotResource to allow access.",
    remedy="List the allowed actions in Action and the resources in Resource.",
    resource_types=POLICY_TYPES,
    frameworks=LEAST_PRIVILEGE,
    check=check_no_not_action,
)


def check_no_service_wildcard(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        if not statement.allows or statement.conditions or "*" not in statement.resources:
            continue
        for action in statement.actions:
            if action.endswith(":*"):
                yield f"The policy allows {action} on every resource."


NO_SERVICE_WILDCARD = Rule(
    name="aws-iam-no-service-wildcard",
    severity=Severity.HIGH,
    summary="No policy allows all actions of a service on every resource without a condition.",
    remedy="List the actions or the resources, or add a condition such as aws:RequestedRegion.",
    resource_types=POLICY_TYPES,
    frameworks=LEAST_PRIVILEGE,
    check=check_no_service_wildcard,
)


def check_pass_role_named(props: Props) -> Iterator[str]:
    for statement in statements(props["policy"]):
        if statement.grants("iam:PassRole") and any(is_any_role(r) for r in statement.resources):
            yield "The policy allows passing every role in the account to a service."


def is_any_role(resource: str) -> bool:
    return resource == "*" or resource.endswith(":role/*")


PASS_ROLE_NAMED = Rule(
    name="aws-iam-pass-role-named",
    severity=Severity.HIGH,
    summary="Policies that allow iam:PassRole list the roles that may be passed.",
    remedy="Set Resource to the role ARNs, and add the condition iam:PassedToService.",
    resource_types=POLICY_TYPES,
    frameworks=LEAST_PRIVILEGE,
    check=check_pass_role_named,
)


def check_service_trust_has_source(props: Props, parameters: Parameters) -> Iterator[str]:
    """EC2 and Lambda pass a role only to their own instances, and send no source."""
    for statement in statements(props["assumeRolePolicy"]):
        if statement.required_values("aws:SourceAccount") or statement.required_values(
            "aws:SourceArn"
        ):
            continue
        for service in statement.principals.get("Service", ()):
            if statement.allows and service in parameters["services"]:
                yield (
                    f"{service} can assume the role on behalf of any account: aws:SourceAccount is"
                    " missing."
                )


SERVICE_TRUST_HAS_SOURCE = Rule(
    name="aws-iam-service-trust-has-source",
    severity=Severity.MEDIUM,
    summary="AWS services can assume a role only on behalf of this account.",
    remedy=(
        'Add "StringEquals": {"aws:SourceAccount": "<account>"} to the condition of the'
        " trust policy."
    ),
    resource_types=(ROLE,),
    frameworks=(
        *LEAST_PRIVILEGE,
        "AWS Well-Architected SEC03-BP07",
    ),
    parameters={
        "services": [
            "eks.amazonaws.com",
            "vpc-flow-logs.amazonaws.com",
            "pods.eks.amazonaws.com",
            "cloudtrail.amazonaws.com",
            "config.amazonaws.com",
            "delivery.logs.amazonaws.com",
        ]
    },
    check=check_service_trust_has_source,
)


def check_session_duration(props: Props, parameters: Parameters) -> Iterator[str]:
    seconds = at(props, "maxSessionDuration") or 3600
    if seconds > parameters["maximumSeconds"]:
        yield f"A session can last {seconds:g} seconds."


SESSION_DURATION = Rule(
    name="aws-iam-session-duration",
    severity=Severity.LOW,
    summary="Role sessions last at most one hour.",
    remedy="Set max_session_duration to 3600, or remove it.",
    resource_types=(ROLE,),
    frameworks=CREDENTIALS,
    parameters={"maximumSeconds": 3600},
    check=check_session_duration,
)


def check_trust_not_anyone(props: Props) -> Iterator[str]:
    for statement in statements(props["assumeRolePolicy"]):
        if statement.allows and ("*" in statement.accounts() or statement.not_principals):
            yield "The trust policy admits every AWS account."


TRUST_NOT_ANYONE = Rule(
    name="aws-iam-trust-not-anyone",
    severity=Severity.CRITICAL,
    summary="No role can be assumed from every AWS account.",
    remedy=(
        'List the principals in the trust policy, such as "Principal": {"AWS":'
        ' "arn:aws:iam::<account>:role/<name>"}.'
    ),
    resource_types=(ROLE,),
    frameworks=(*PUBLIC_ACCESS, *LEAST_PRIVILEGE),
    check=check_trust_not_anyone,
)


def check_web_identity_subject(props: Props) -> Iterator[str]:
    for statement in statements(props["assumeRolePolicy"]):
        if not (statement.allows and statement.principals.get("Federated")):
            continue
        for claim, what in ((":sub", "subject"), (":aud", "audience")):
            values = [v for _, key, vs in statement.conditions if key.endswith(claim) for v in vs]
            if not values or "*" in values:
                yield f"The role trusts every {what} of the identity provider."


WEB_IDENTITY_SUBJECT = Rule(
    name="aws-iam-web-identity-subject",
    severity=Severity.CRITICAL,
    summary="Roles for web identities check the subject and the audience.",
    remedy="Add conditions on <issuer>:sub and <issuer>:aud to the trust policy.",
    resource_types=(ROLE,),
    frameworks=(*LEAST_PRIVILEGE, *CREDENTIALS),
    check=check_web_identity_subject,
)
