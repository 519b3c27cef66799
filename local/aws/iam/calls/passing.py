"""Role permissions that a call also needs: to pass a role to a service, and to create a
service-linked role."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from clickhouse_byoc.local.aws.iam.call_reading import Call
from clickhouse_byoc.local.aws.iam.calls.facts import Facts
from clickhouse_byoc.local.aws.iam.evaluation import Ask


def pass_role(role_arn: str, service: str, associated: Iterable[str] = ()) -> Ask:
    context: dict[str, str | list[str]] = {"iam:PassedToService": service}
    if arns := [resource for resource in associated if resource.startswith("arn:")]:
        context["iam:AssociatedResourceArn"] = arns
    return Ask(action="iam:PassRole", resource=role_arn, context=context)


def service_linked_role(service: str, call: Call, facts: Facts) -> Iterator[Ask]:
    """AWS creates the role with the caller's permissions the first time that an account uses the
    service."""
    if not facts.has_service_linked_role(service):
        yield Ask(
            action="iam:CreateServiceLinkedRole",
            resource=f"arn:aws:iam::{call.account}:role/aws-service-role/{service}/*",
            context={"iam:AWSServiceName": service},
        )
