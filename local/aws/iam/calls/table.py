"""Maps each service to the module that knows its calls, and adds the context of every request."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

from clickhouse_byoc.local.aws.iam import authorization
from clickhouse_byoc.local.aws.iam.call_reading import Call
from clickhouse_byoc.local.aws.iam.calls import ec2, eks, iam, kms, logs, ram, route53, s3
from clickhouse_byoc.local.aws.iam.calls.facts import Context, Facts, pairs, request_tags
from clickhouse_byoc.local.aws.iam.evaluation import Ask

Reader = Callable[[Call, Facts], Iterator[Ask]]


class UnknownCallError(Exception):
    """The call's required permissions are unknown, so allowing it would prove nothing."""


def wildcard_asks(call: Call, facts: Facts) -> Iterator[Ask]:
    yield Ask(action=f"{call.service}:{call.operation}", resource="*")


def security_tokens(call: Call, facts: Facts) -> Iterator[Ask]:
    """Only assuming a role needs a permission; anyone may ask for their own identity."""
    if call.operation.startswith("AssumeRole"):
        tagged = call.params.get("Tags") or call.transitive_tags
        tags = ["sts:TagSession"] if tagged else []
        context: Context = {"sts:RoleSessionName": call.params["RoleSessionName"]}
        if external := call.params.get("ExternalId"):
            context["sts:ExternalId"] = external
        context |= request_tags(pairs(call.params.get("Tags")))
        for action in ("sts:AssumeRole", *tags):
            yield Ask(action=action, resource=call.params["RoleArn"], context=context)


def load_balancers(call: Call, facts: Facts) -> Iterator[Ask]:
    """Only Describe calls are known, because only the cluster creates and changes load
    balancers."""
    if not call.operation.startswith("Describe"):
        raise LookupError(call.operation)
    yield Ask(action=f"elasticloadbalancing:{call.operation}", resource="*")


READERS: Mapping[str, Reader] = {
    "ec2": ec2.asks,
    "eks": eks.asks,
    "elasticloadbalancing": load_balancers,
    "iam": iam.asks,
    "kms": kms.asks,
    "logs": logs.asks,
    "ram": ram.asks,
    "route53": route53.asks,
    "s3": s3.asks,
    "servicequotas": wildcard_asks,
    "sts": security_tokens,
}
GLOBAL = frozenset({"iam", "route53"})
"""Requests to these services go to us-east-1 wherever the caller is."""


def asks(call: Call, facts: Facts, caller: Context) -> list[Ask]:
    """Returns every permission that the call requires."""
    reader = READERS.get(call.service)
    if reader is None:
        raise UnknownCallError(f"{call.service}:{call.operation}")
    common: Context = {
        "aws:RequestedRegion": "us-east-1" if call.service in GLOBAL else call.region,
        "aws:ResourceAccount": call.account,
        "aws:SecureTransport": "true",
        "aws:SourceIp": call.source_ip,
        "aws:ViaAWSService": "false",
        **caller,
    }
    try:
        found = list(reader(call, facts))
    except LookupError as error:
        raise UnknownCallError(f"{call.service}:{call.operation}: {error}") from error
    return [
        without_unsupported_keys(replace(ask, context={**common, **ask.context})) for ask in found
    ]


def without_unsupported_keys(ask: Ask) -> Ask:
    """Drops the resource and the condition keys that AWS does not evaluate for this action: a
    statement that names them does not apply."""
    action = authorization.action(ask.action)
    if action is None:
        raise UnknownCallError(f"{ask.action} is no action of AWS")
    resource = ask.resource if action.types else "*"
    if resource != "*" and not action.types_of(resource):
        raise UnknownCallError(f"{ask.action} is never asked on {resource}")
    known = {key: value for key, value in ask.context.items() if action.knows(key, resource)}
    return replace(ask, resource=resource, context=known)
