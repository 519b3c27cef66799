"""The rules as a policy pack for the Pulumi engine."""

import os
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime
from functools import lru_cache
from pathlib import Path
from typing import Any

from pulumi_policy import (
    EnforcementLevel,
    Policy,
    PolicyResource,
    ReportViolation,
    ResourceValidationArgs,
    StackValidationArgs,
    StackValidationPolicy,
)
from pulumi_policy import Severity as SdkSeverity
from pulumi_policy.proxy import UnknownValueError

from clickhouse_byoc.policies.catalog import AnyRule, all_rules
from clickhouse_byoc.policies.declared import as_declared
from clickhouse_byoc.policies.errors import PolicyError
from clickhouse_byoc.policies.inventory import with_identifiers
from clickhouse_byoc.policies.rule import Resource, Row, Rule, Stack, StackRule
from clickhouse_byoc.policies.serving import StackArgs, TypedPolicy, serve
from clickhouse_byoc.policies.settings import FILE, PACK_NAME, Level, Settings, load

EXEMPTIONS = "exemptions"
"""Name of the policy that fails when an exemption has expired."""


class RuleCrashedError(PolicyError):
    """Stops the update, because the result of the crashed rule is unknown."""


@dataclass(frozen=True, kw_only=True)
class Adapter:
    settings: Settings
    stack: Callable[[], str]
    today: date

    def policies(self, rules: Iterable[AnyRule]) -> list[Policy]:
        policies: list[Policy] = [self.exemptions()]
        for rule in rules:
            if self.settings.level(rule) is not Level.DISABLED:
                policies.append(
                    self.for_resource(rule) if isinstance(rule, Rule) else self.for_stack(rule)
                )
        return policies

    def for_resource(self, rule: Rule) -> Policy:
        parameters = self.settings.parameters_of(rule)

        def validate(args: ResourceValidationArgs, report: ReportViolation) -> None:
            if self.exempt(rule, args.name):
                return
            props = as_declared(args.resource_type, args.props)
            resource = Resource(type=args.resource_type, name=args.name, urn=args.urn, props=props)
            try:
                for _, message in rule.findings(resource, parameters):
                    report(violation_text(rule, message), None)
            except UnknownValueError:
                raise
            except Exception as error:
                self.report_crash(rule, args.urn, error, report)

        return TypedPolicy(validate=validate, resource_types=rule.resource_types, **self.row(rule))

    def for_stack(self, rule: StackRule) -> Policy:
        def validate(args: StackValidationArgs, report: ReportViolation) -> None:
            try:
                stack = shared_stack(args)
                for blamed, message in rule.findings(stack, self.settings.parameters_of(rule)):
                    if not self.exempt(rule, blamed.name):
                        report(violation_text(rule, message), blamed.urn)
            except UnknownValueError:
                raise
            except Exception as error:
                self.report_crash(rule, "the stack", error, report)

        return StackValidationPolicy(validate=validate, **self.row(rule))

    def exemptions(self) -> Policy:
        def validate(args: StackValidationArgs, report: ReportViolation) -> None:
            for message in self.settings.expiry_messages(self.stack(), self.today):
                report(message, None)

        return StackValidationPolicy(
            name=EXEMPTIONS,
            description="No exemption for this stack has expired.",
            enforcement_level=EnforcementLevel.MANDATORY,
            validate=validate,
        )

    def exempt(self, rule: Row, resource: str) -> bool:
        return self.settings.exempt(rule.name, self.stack(), resource, self.today)

    def report_crash(
        self, rule: Row, where: str, error: Exception, report: ReportViolation
    ) -> None:
        """A rule that crashes fails the update, even if its violations are only advisory."""
        message = f"The rule {rule.name} crashed on {where}: {type(error).__name__}: {error}"
        if self.settings.level(rule) is not Level.MANDATORY:
            raise RuleCrashedError(message) from error
        report(message, None)

    def row(self, rule: Row) -> dict[str, Any]:
        return {
            "name": rule.name,
            "description": rule.summary,
            "enforcement_level": EnforcementLevel(self.settings.level(rule).value),
            "severity": SdkSeverity(rule.severity.value),
            "tags": list(dict.fromkeys(rule.frameworks)),
            "remediation_steps": rule.remedy,
        }


def violation_text(rule: Row, message: str) -> str:
    return f"{message}\nRemedy: {rule.remedy}"


@lru_cache(maxsize=1)
def shared_stack(args: StackValidationArgs) -> Stack:
    """All rules of one check share the stack."""
    stack = stack_of(args.resources)
    if not isinstance(args, StackArgs):
        return stack
    declared = (
        replace(
            resource_of(each), props=with_identifiers(args.inputs.get(each.urn, {}), each.props)
        )
        for each in args.resources
    )
    return replace(stack, declared=Stack(resources=tuple(declared)))


def stack_of(resources: Iterable[PolicyResource]) -> Stack:
    """Omits resources whose properties are all unknown: the engine plans them that way until their
    provider can be configured, for example while the cluster does not exist yet."""
    return Stack(resources=tuple(resource_of(resource) for resource in resources if resource.props))


def resource_of(resource: PolicyResource) -> Resource:
    return Resource(
        type=resource.resource_type,
        name=resource.name,
        urn=resource.urn,
        props=as_declared(resource.resource_type, resource.props),
        id=known_id(resource),
        protect=bool(resource.opts.protect),
        links={
            key: tuple(other.urn for other in others)
            for key, others in resource.property_dependencies.items()
        },
    )


def known_id(resource: PolicyResource) -> str:
    try:
        return str(resource.props.get("id") or "")
    except UnknownValueError:
        return ""


def running_stack() -> str:
    """The engine sets it before each check; it is unknown while the pack is loaded."""
    return os.environ.get("PULUMI_STACK", "")


def run(file: Path = FILE) -> None:
    """Serve the pack; never returns."""
    rules = all_rules()
    adapter = Adapter(
        settings=load(file, {rule.name: rule for rule in rules}),
        stack=running_stack,
        today=datetime.now(UTC).date(),
    )
    serve(PACK_NAME, adapter.policies(rules))
