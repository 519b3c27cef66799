"""Runs all checks of a project in parallel. A check that cannot run is reported as unknown."""

from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.gcp.google import Google, GoogleError, google_in
from clickhouse_byoc.infra.gcp.preflight import capacity, customer_resources, project, quotas
from clickhouse_byoc.infra.preflight.account_check import (
    AccountCheck,
    CheckResult,
    Group,
    Outcome,
)
from clickhouse_byoc.infra.preflight.finding import problem, unknown
from clickhouse_byoc.infra.preflight.images import check_images

MAX_PARALLEL_CHECKS = 8


@dataclass(frozen=True, kw_only=True)
class Check:
    name: str
    action: str
    """The permission whose use fails if this check does."""
    group: Group
    look: Callable[[GcpStackConfig, Google], Iterable[CheckResult]]
    before_up: bool = False
    """Whether `byoc up` runs it too, and stops before planning if it finds a problem."""


CHECKS = (
    Check(name="Project", action="resourcemanager.projects.get", group=Group.ACCOUNT,
          look=project.check_project),
    Check(name="Billing", action="container.clusters.create", group=Group.ACCOUNT,
          look=project.check_billing),
    Check(name="Services", action="serviceusage.services.use", group=Group.ACCOUNT,
          look=project.check_services, before_up=True),
    Check(name="Permissions", action="resourcemanager.projects.setIamPolicy", group=Group.IAM,
          look=project.check_permissions),
    Check(name="Other deployments", action="iam.serviceAccounts.setIamPolicy", group=Group.IAM,
          look=project.check_neighbours),
    Check(name="Own network", action="compute.subnetworks.use", group=Group.NETWORK,
          look=capacity.check_own_network),
    Check(name="Shared VPC", action="container.clusters.create", group=Group.NETWORK,
          look=customer_resources.check_shared_vpc),
    Check(name="Shared subnetwork", action="compute.subnetworks.use", group=Group.NETWORK,
          look=customer_resources.check_shared_subnetwork),
    Check(name="Other registries", action="artifactregistry.repositories.downloadArtifacts",
          group=Group.IMAGES, look=customer_resources.check_other_registries),
    Check(name="Own keys", action="cloudkms.cryptoKeys.get", group=Group.ENCRYPTION,
          look=customer_resources.check_own_keys, before_up=True),
    Check(name="Machine types", action="container.clusters.create", group=Group.CLUSTER,
          look=capacity.check_machine_types),
    Check(name="Quotas", action="container.clusters.create", group=Group.CLUSTER,
          look=quotas.check_quotas),
    Check(name="Key ring", action="cloudkms.keyRings.create", group=Group.ENCRYPTION,
          look=capacity.check_key_ring, before_up=True),
)  # fmt: skip


def run_project_checks(config: GcpStackConfig, environment: Environment) -> list[AccountCheck]:
    images = tuple(check_images(config, environment))
    pulled = AccountCheck(name="Images", action="", group=Group.IMAGES, results=images)
    try:
        google = google_in(environment, config.access.service_account)
    except GoogleError as error:
        refused = problem("project", "credentials", str(error), "log in to Google Cloud")
        entry = AccountCheck(name="Credentials", action="", group=Group.ACCOUNT, results=(refused,))
        return [entry, pulled]
    return [*run(CHECKS, config, google), pulled]


def problems_before_up(config: GcpStackConfig, environment: Environment) -> list[CheckResult]:
    try:
        google = google_in(environment, config.access.service_account)
    except GoogleError:
        return []  # the engine reports it
    found = run([check for check in CHECKS if check.before_up], config, google)
    results = (result for check in found for result in check.results)
    return [result for result in results if result.outcome is Outcome.PROBLEM]


def run(checks: Iterable[Check], config: GcpStackConfig, google: Google) -> Iterator[AccountCheck]:
    with ThreadPoolExecutor(MAX_PARALLEL_CHECKS) as pool:
        yield from pool.map(lambda check: run_check(check, config, google), checks)


def run_check(check: Check, config: GcpStackConfig, google: Google) -> AccountCheck:
    try:
        results = tuple(check.look(config, google))
    except GoogleError as error:
        results = (unknown(check.group.value, check.name, str(error)),)
    return AccountCheck(name=check.name, action=check.action, group=check.group, results=results)
