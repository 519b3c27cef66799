"""Plans and checks a request for a new infrastructure, without changing anything."""

from __future__ import annotations

import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from uuid import UUID

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.accounts import ownership_of, stack_form_of
from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.preflight.account_check import AccountCheck, CheckResult, Group, Outcome
from clickhouse_byoc.infra.site import NewVpc, NotOnboardedError, OwnVpc, Site
from clickhouse_byoc.operations.deployments import operator_access
from clickhouse_byoc.operations.deployments.preflight import (
    Check,
    Preflight,
    check_stack,
    configuration,
    preflight_of,
)
from clickhouse_byoc.operations.projects.files import stack_defaults
from clickhouse_byoc.permissions.phases import Phase
from clickhouse_byoc.server.provisioning.clouds import GUID, OPERATOR_SETTINGS, cloud_of
from clickhouse_byoc.server.provisioning.policy_settings import write_policies
from clickhouse_byoc.server.provisioning.projects import Projects, config_of
from clickhouse_byoc.server.provisioning.stack_file import (
    NAMESPACE,
    deep_merge,
    fill_placeholders,
    new_stack_file,
    text_of,
)
from clickhouse_byoc.server.settings import Provisioning

OWN_TOOL = "byoc"
ACCESS_KEYS = ("kind", "cloud", "name", "region", "tenant", "access", "network")
"""What `byoc access` needs in a stack file, beside the account."""


@dataclass(frozen=True, kw_only=True)
class NewInfrastructure:
    region: str
    account: str
    zone_letters: tuple[str, ...] = ()
    """The zones that the subnets must be in, if the VPC already exists."""
    vpc_cidr: str | None = None
    vpc: str | None = None
    private_subnets: tuple[str, ...] = ()
    public_subnets: tuple[str, ...] = ()
    pod_ranges: tuple[str, ...] = ()
    host_project: str | None = None
    external_id: str | None = None
    tenant: str | None = None
    client_id: str | None = None
    organization: UUID | None = None
    """The caller's organization, never a value from the request."""
    is_shared: bool = False
    """Whether the control plane has other organizations."""
    tags: Mapping[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        """Azure accepts its IDs in any case, which must not make two accounts of one."""
        for name in ("account", "tenant", "client_id"):
            if GUID.fullmatch(value := getattr(self, name) or ""):
                object.__setattr__(self, name, value.lower())

    @property
    def cloud(self) -> str:
        return cloud_of(self.region)

    @property
    def zones(self) -> tuple[str, ...]:
        return stack_form_of(self.cloud).FORM.zones(self.region, self.zone_letters)

    def site(self, settings: Provisioning) -> Site:
        access = settings.defaults_of(self.cloud).get("access") or {}
        values = {"region": self.region, "account": self.account}
        return Site(
            name=settings.deployment,
            region=self.region,
            account=self.account,
            cloud=self.cloud,
            network=self._network(),
            external_id=self.external_id,
            role_name=fill_placeholders(access.get("roleName"), values),
            operator_account=access.get("operatorAccount"),
            operators=settings.operators,
            tenant=self.tenant,
            client_ids={Phase.PROVISION.value: self.client_id} if self.client_id else {},
            issuer=settings.oidc.issuer if settings.oidc else None,
            subject=settings.oidc.subject if settings.oidc else None,
            organization=str(self.organization) if self.organization else None,
            is_shared=self.is_shared,
            tags=self.tags,
        )

    def _network(self) -> NewVpc | OwnVpc:
        if self.vpc is None:
            if self.private_subnets or self.public_subnets:
                raise InvalidRequestError("Subnets need vpcId.")
            return NewVpc(cidr=self.vpc_cidr, zones=self.zones)
        if self.vpc_cidr is not None:
            raise InvalidRequestError("vpcCidrRange and vpcId cannot be combined.")
        if not self.private_subnets:
            raise InvalidRequestError("vpcId needs privateSubnetIds.")
        return OwnVpc(
            id=self.vpc,
            private_subnets=self.private_subnets,
            public_subnets=self.public_subnets,
            zones=self.zones,
            pod_ranges=self.pod_ranges,
            host_project=self.host_project,
        )


def planned_stack_file(request: NewInfrastructure, projects: Projects) -> str:
    """Reads zones and subnets from the account. Raises InvalidRequestError."""
    settings, environment = projects.settings.provisioning, projects.new_environment()
    site = ownership_of(request.cloud).claim_site(request.site(settings), environment)
    found = configuration(site, environment)
    if request.vpc and request.zones and set(found["network"]["zones"]) != set(request.zones):
        raise InvalidRequestError(
            f"The private subnets are in {', '.join(found['network']['zones'])},"
            f" not in {', '.join(request.zones)}."
        )
    return new_stack_file(
        found, default_keys(request.cloud, settings), stack_form_of(request.cloud).FORM
    )


def default_keys(cloud: str, settings: Provisioning) -> dict[str, Any]:
    """The keys that every deployment gets."""
    return deep_merge(stack_defaults(cloud), settings.defaults_of(cloud))


def onboarding_template(
    request: NewInfrastructure, tool: str, settings: Provisioning, existing: AnyConfig | None = None
) -> Any:
    """The roles that the account's owner creates first. Nothing is read from the account.
    `existing` is the organization's deployment in that account and region."""
    form = stack_form_of(request.cloud).FORM
    if tool not in (tools := (*form.tools, OWN_TOOL)):
        raise InvalidRequestError(f"tool: {tool!r} is not one of {', '.join(tools)}.")
    if problem := onboarding_problem(request.cloud, settings):
        raise InvalidRequestError(problem)
    values = {"region": request.region, "account": request.account}
    defaults = fill_placeholders(default_keys(request.cloud, settings), values)
    site = request.site(settings)
    if existing is not None:
        site = form.with_existing_access(site, existing)
    keys = stack_form_of(request.cloud).onboarding_keys(site, defaults)
    if tool == OWN_TOOL:
        shown = (name for name in keys if name in (*ACCESS_KEYS, form.account))
        stack = {"config": {f"{NAMESPACE}{name}": keys[name] for name in shown}}
        config_of(text_of(stack))  # raises if a value is invalid
        return stack
    text = text_of({"config": {f"{NAMESPACE}{name}": value for name, value in keys.items()}})
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "Pulumi.new.yaml")
        file.write_text(text)
        return operator_access.onboarding_template(file, tool)


def onboarding_problem(cloud: str, settings: Provisioning) -> str | None:
    """The setting that a template needs to name this control plane, if it is missing."""
    section = f"cloudDefaults.{cloud}" if cloud in settings.cloud_defaults else "defaults"
    access = settings.defaults_of(cloud).get("access") or {}
    values = {
        "operatorAccount": access.get("operatorAccount"),
        "operators": settings.operators,
        "oidc": settings.oidc,
    }
    key, description = OPERATOR_SETTINGS[cloud]
    if values[key]:
        return None
    missing = description.format(section=section)
    return f"This control plane cannot create access templates. Its settings need {missing}."


def check_account(text: str, projects: Projects) -> Preflight:
    """Checks the account for a deployment with this stack file."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "Pulumi.new.yaml")
        file.write_text(text)
        write_policies(file.parent, projects.settings.provisioning.policies)  # approved registries
        return check_stack(file, projects.new_environment())


def failed_claim(error: NotOnboardedError) -> Preflight:
    """Returns a preflight with only this failure, because nothing else may be checked then."""
    result = CheckResult(
        area="access",
        subject="identity from the template",
        outcome=Outcome.PROBLEM,
        found=error.problem,
        remedy=error.remedy,
    )
    check = AccountCheck(
        name="Access for this organization", action="sign in", group=Group.IAM, results=(result,)
    )
    return preflight_of([check])


def passes(check: Check, found: Preflight) -> bool:
    """A check that could not run counts as passed, unless no check could run."""
    return found.any_passed if check.allowed is None else check.allowed


def denials(found: Preflight) -> Sequence[str]:
    return [
        f"{check.name} ({check.action}): {check.reason}"
        for check in found.checks
        if not passes(check, found)
    ]
