"""An account for the checks: moto's, with quotas and a simulator that moto lacks."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from types import SimpleNamespace
from typing import Any

import boto3
from botocore.exceptions import ClientError

from clickhouse_byoc.infra.aws.clients import ClientOf
from clickhouse_byoc.infra.aws.preflight.quotas import QUOTAS
from clickhouse_byoc.local.aws.eks.versions import addon_versions, cluster_versions
from clickhouse_byoc.local.aws.iam.calls.table import without_unsupported_keys
from clickhouse_byoc.local.aws.iam.evaluation import Ask, Policies, Principal, decide

REGION = "us-east-1"
DAY = date(2026, 12, 18)
ZONES = ("us-east-1a", "us-east-1b", "us-east-1c")
CODES = {quota.subject: quota.code for quota in QUOTAS}
PLENTY = dict.fromkeys(CODES.values(), 1000000.0)


def refusal(operation: str, code: str) -> ClientError:
    return ClientError({"Error": {"Code": code, "Message": code}}, operation)


@dataclass
class Quotas:
    """`own` by code; `default` where the account has none of its own; neither: it is refused."""

    own: dict[str, float] = field(default_factory=dict)
    default: dict[str, float] = field(default_factory=dict)

    def get_service_quota(self, *, ServiceCode: str, QuotaCode: str) -> Any:  # noqa: N803 - AWS's
        return self.answer(self.own, QuotaCode)

    def get_aws_default_service_quota(self, *, ServiceCode: str, QuotaCode: str) -> Any:  # noqa: N803
        return self.answer(self.default, QuotaCode)

    def answer(self, quotas: dict[str, float], code: str) -> Any:
        if code not in quotas:
            raise refusal("GetServiceQuota", "NoSuchResourceException")
        return {"Quota": {"Value": quotas[code]}}


class NoSuchEntityError(ClientError):
    """As boto3's IAM client raises it."""


@dataclass
class Simulator:
    """IAM's, deciding by the evaluator that the local AWS enforces with."""

    roles: Mapping[str, Policies]
    """What each role has, by its ARN."""

    exceptions = SimpleNamespace(NoSuchEntityException=NoSuchEntityError)

    def get_paginator(self, operation: str) -> Simulator:
        assert operation == "simulate_principal_policy"
        return self

    def paginate(self, *, PolicySourceArn: str, **asked: Any) -> list[dict[str, Any]]:  # noqa: N803
        if PolicySourceArn not in self.roles:
            answer = {"Error": {"Code": "NoSuchEntity", "Message": PolicySourceArn}}
            raise NoSuchEntityError(answer, "SimulatePrincipalPolicy")
        context = {
            entry["ContextKeyName"]: entry["ContextKeyValues"]
            if entry["ContextKeyType"] == "stringList"
            else entry["ContextKeyValues"][0]
            for entry in asked["ContextEntries"]
        }
        results = [
            {
                "EvalActionName": action,
                "EvalDecision": "allowed"
                if decide(
                    without_unsupported_keys(
                        Ask(action=action, resource=resource, context=context)
                    ),
                    self.roles[PolicySourceArn],
                    Principal(kind="AWS", names=frozenset()),
                ).allowed
                else "implicitDeny",
            }
            for action in asked["ActionNames"]
            for resource in asked["ResourceArns"]
        ]
        return [{"EvaluationResults": results}]


class Eks:
    """moto's, with the answers of the local EKS where moto has none and would ask AWS."""

    def __init__(self) -> None:
        self.moto = boto3.client("eks", region_name=REGION)

    def __getattr__(self, name: str) -> Any:
        return getattr(self.moto, name)

    def describe_cluster_versions(self, **asked: Any) -> Any:
        return {"clusterVersions": list(cluster_versions(asked, DAY))}

    def get_paginator(self, operation: str) -> Any:
        if operation != "describe_addon_versions":
            return self.moto.get_paginator(operation)
        return AddonPages()


class AddonPages:
    def paginate(self, **asked: Any) -> list[Any]:
        return [{"addons": list(addon_versions(asked))}]


def client_of(**instead: Any) -> ClientOf:
    """boto3's clients, but for those that are given."""
    made: dict[str, Any] = {"eks": Eks(), **instead}

    def client(service: str) -> Any:
        name, _, elsewhere = service.partition("@")
        if name in instead:
            return instead[name]
        if service not in made:
            made[service] = boto3.client(name, region_name=elsewhere or REGION)
        return made[service]

    return client
