"""Programs that use the library, on the in-memory engine."""

import logging
from collections.abc import Callable
from datetime import date
from typing import Any

from clickhouse_byoc import aws, azure, gcp
from clickhouse_byoc.infra.library.deployment import BaseDeployment
from clickhouse_byoc.infra.library.errors import field_names
from clickhouse_byoc.policies.catalog import all_rules
from clickhouse_byoc.policies.checking import check_stack
from clickhouse_byoc.policies.rule import Resource, Stack
from clickhouse_byoc.policies.settings import FILE, Level, load
from clickhouse_byoc.policies.state_resources import guard_secrets
from tests.engine import Run, run
from tests.engine_azure_outputs import LOOKUPS as AZURE_LOOKUPS
from tests.infra.config.documents import GOOD, Document

# As Pulumi's language host does. A failed check fails every Output below the component.
logging.getLogger("asyncio").setLevel(logging.CRITICAL)

LOOKUPS = {
    **AZURE_LOOKUPS,
    "aws:lb/getLoadBalancer:getLoadBalancer": {"arn": "arn:aws:elasticloadbalancing:lb"},
    "aws:index/getRegion:getRegion": {"region": "us-east-1"},
    "aws:index/getCallerIdentity:getCallerIdentity": {"accountId": "111111111111"},
    "gcp:organizations/getProject:getProject": {"number": "123456789012"},
    "gcp:storage/getProjectServiceAccount:getProjectServiceAccount": {"emailAddress": "a@b.c"},
}


def in_python(value: Any) -> Any:
    """The keys of a stack file as arguments."""
    if isinstance(value, dict):
        return {field_names().get(k, k): in_python(v) for k, v in value.items() if k != "cloud"}
    return [in_python(each) for each in value] if isinstance(value, list) else value


SMALL = in_python({**GOOD, "peering": [], "monitoring": {"enabled": False}})


def deployment(document: Document, name: str = "byoc") -> BaseDeployment:
    module = {"aws": aws, "gcp": gcp, "azure": azure}[document.get("cloud", "aws")]
    return module.Deployment(name, in_python(document))


def run_program(program: Callable[[], object], **options: Any) -> Run:
    return run(program, **{"lookups": LOOKUPS, "project": "platform", **options})


def violated_rules(seen: Run) -> set[str]:
    """Returns the names of the mandatory rules that the program violates."""
    resources = tuple(
        Resource(
            type=r.type,
            name=r.name,
            urn=r.urn,
            props=guard_secrets(r.inputs),
            id=r.id,
            protect=bool(r.protect),
        )
        for r in seen.resources
        if r.custom
    )
    settings = load(FILE, {rule.name: rule for rule in all_rules()})
    report = check_stack(
        all_rules(), Stack(resources=resources), settings, stack_name="s", today=date(2026, 12, 1)
    )
    return {each.rule for each in report.violations if each.level is Level.MANDATORY}
