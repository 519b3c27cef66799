"""What a request for a new infrastructure means, before anything is created. Changes nothing."""

from __future__ import annotations

import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.site import NewVpc, OwnVpc, Site
from clickhouse_byoc.operations.deployments import operator_access
from clickhouse_byoc.operations.deployments.preflight import (
    Check,
    Preflight,
    check_stack,
    configuration,
)
from clickhouse_byoc.operations.projects.files import stack_defaults
from clickhouse_byoc.server.provisioning.clouds import OPERATOR_SETTINGS, cloud_of
from clickhouse_byoc.server.provisioning.projects import Projects
from clickhouse_byoc.server.provisioning.stack_file import (
    NAMESPACE,
    deep_merge,
    fill_placeholders,
    new_stack_file,
    text_of,
)
from clickhouse_byoc.server.settings import Provisioning


@dataclass(frozen=True, kw_only=True)
class NewInfrastructure:
    region: str
    account: str
    zone_letters: tuple[str, ...] = ()
    """With an existing VPC, the zones that its subnets must be in."""
    vpc_cidr: str | None = None
    vpc: str | None = None
    private_subnets: tuple[str, ...] = ()
    public_subnets: tuple[str, ...] = ()
    pod_ranges: tuple[str, ...] = ()
    host_project: str | None = None
    external_id: str | None = None
    tags: Mapping[str, str] = field(default_factory=dict)

    @property
    def cloud(self) -> str:
        return cloud_of(self.region)

    @property
    def is_supported(self) -> bool:
        return self.cloud in set(Cloud)

    @property
    def zones(self) -> tuple[str, ...]:
        return support_of(self.cloud).stack_form().zones(self.region, self.zone_letters)

    def site(self, settings: Provisioning) -> Site:
        access = settings.defaults_of(self.cloud).get("access") or {}
        return Site(
            name=settings.deployment,
            region=self.region,
            account=self.account,
            cloud=self.cloud,
            network=self._network(),
            external_id=self.external_id,
            operator_account=access.get("operatorAccount"),
            operators=settings.operators,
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


def unsupported_region_error(request: NewInfrastructure) -> InvalidRequestError:
    return InvalidRequestError(
        f"regionId: {request.region} is a region of {request.cloud}, not supported yet."
    )


def planned_stack_file(request: NewInfrastructure, projects: Projects) -> str:
    """Reads zones and subnets from the account. Raises InvalidRequestError."""
    if not request.is_supported:
        raise unsupported_region_error(request)
    settings = projects.settings.provisioning
    found = configuration(request.site(settings), projects.new_environment())
    if request.vpc and request.zones and set(found["network"]["zones"]) != set(request.zones):
        raise InvalidRequestError(
            f"The private subnets are in {', '.join(found['network']['zones'])},"
            f" not in {', '.join(request.zones)}."
        )
    return new_stack_file(
        found, default_keys(request.cloud, settings), support_of(request.cloud).stack_form()
    )


def default_keys(cloud: str, settings: Provisioning) -> dict[str, Any]:
    """The keys that every deployment gets."""
    return deep_merge(stack_defaults(cloud), settings.defaults_of(cloud))


def onboarding_template(request: NewInfrastructure, tool: str, settings: Provisioning) -> Any:
    """The roles that the account's owner creates first. Nothing is read from the account."""
    if not request.is_supported:
        raise unsupported_region_error(request)
    form = support_of(request.cloud).stack_form()
    if tool not in form.tools:
        raise InvalidRequestError(f"tool: {tool!r} is not one of {', '.join(form.tools)}.")
    if problem := onboarding_problem(request.cloud, settings):
        raise InvalidRequestError(problem)
    values = {"region": request.region, "account": request.account}
    defaults = fill_placeholders(default_keys(request.cloud, settings), values)
    keys = support_of(request.cloud).onboarding_keys(request.site(settings), defaults)
    text = text_of({"config": {f"{NAMESPACE}{name}": value for name, value in keys.items()}})
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "Pulumi.new.yaml")
        file.write_text(text)
        return operator_access.onboarding_template(file, tool)


def onboarding_problem(cloud: str, settings: Provisioning) -> str | None:
    """The setting that a template needs to name this control plane, if it is missing."""
    section = f"cloudDefaults.{cloud}" if cloud in settings.cloud_defaults else "defaults"
    access = settings.defaults_of(cloud).get("access") or {}
    values = {"operatorAccount": access.get("operatorAccount"), "operators": settings.operators}
    key, description = OPERATOR_SETTINGS.get(cloud, ("", ""))
    if not key or values[key]:
        return None
    missing = description.format(section=section)
    return f"This control plane cannot create access templates. Its settings need {missing}."


def check_account(text: str, projects: Projects) -> Preflight:
    """Checks the account for a deployment with this stack file."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "Pulumi.new.yaml")
        file.write_text(text)
        return check_stack(file, projects.new_environment())


def passes(check: Check, found: Preflight) -> bool:
    """A check that could not run counts as passed, unless no check could run."""
    return found.any_passed if check.allowed is None else check.allowed


def denials(found: Preflight) -> Sequence[str]:
    return [
        f"{check.name} ({check.action}): {check.reason}"
        for check in found.checks
        if not passes(check, found)
    ]
