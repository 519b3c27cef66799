"""Whether the project can have a deployment: it exists, is billed, and permits what is needed."""

from collections.abc import Iterator

from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig
from clickhouse_byoc.infra.gcp.access.onboarding_settings import desired_access
from clickhouse_byoc.infra.gcp.google import Google, GoogleError
from clickhouse_byoc.infra.gcp.scope import scope
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem, unknown
from clickhouse_byoc.permissions.gcp.onboarding.plan import APIS
from clickhouse_byoc.permissions.gcp.operator import OPERATOR_ROWS
from clickhouse_byoc.permissions.gcp.rows import Limit
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG
from clickhouse_byoc.permissions.phases import Phase

ON_OWN_BUCKETS = {f"storage.buckets.{verb}" for verb in ("get", "getIamPolicy", "update")}
"""Project owners lack these permissions on the project, but get them on each new bucket."""
MAX_PERMISSIONS_PER_TEST = 100
"""Permissions in one request."""
MAX_SERVICES = 200


def check_project(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    found = google.get("cloudresourcemanager", f"projects/{config.project}")
    if found.get("lifecycleState") == "ACTIVE":
        yield ok("project", config.project, f"number {found.get('projectNumber')}")
    else:
        state = str(found.get("lifecycleState")).lower()
        yield problem(
            "project", config.project, f"is {state}", "restore it, or use another project"
        )


def check_billing(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    """A deployment does not need the billing API, and new projects have it disabled."""
    try:
        found = google.get("cloudbilling", f"projects/{config.project}/billingInfo")
    except GoogleError as error:
        if error.status != 403:
            raise
        command = f"gcloud services enable cloudbilling.googleapis.com --project={config.project}"
        yield unknown("project", "billing", str(error), f"to check it, run `{command}`")
        return
    if found.get("billingEnabled"):
        yield ok("project", "billing", "enabled")
    else:
        yield problem("project", "billing", "disabled", "link the project to a billing account")


def check_services(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    enabled: set[str] = set()
    page = ""
    while True:
        found = google.get(
            "serviceusage",
            f"projects/{config.project}/services",
            filter="state:ENABLED",
            pageSize=MAX_SERVICES,
            **({"pageToken": page} if page else {}),
        )
        enabled |= {service["config"]["name"] for service in found.get("services", ())}
        page = found.get("nextPageToken", "")
        if not page:
            break
    missing = [api for api in APIS if api not in enabled]
    if missing:
        remedy = f"run `gcloud services enable {' '.join(missing)} --project={config.project}`"
        yield problem("project", "services", f"{', '.join(missing)} are not enabled", remedy)
    else:
        yield ok("project", "services", f"all {len(APIS)} are enabled")


def check_permissions(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    """Conditional permissions cannot be tested, because they depend on the request."""
    features = desired_access(config).features
    needed = sorted(
        row.permission
        for row in OPERATOR_ROWS
        if row.limit is Limit.NONE
        and row.feature in features
        and Phase.PROVISION in row.phases
        and row.permission not in ON_OWN_BUCKETS
    )
    held: set[str] = set()
    for start in range(0, len(needed), MAX_PERMISSIONS_PER_TEST):
        body = {"permissions": needed[start : start + MAX_PERMISSIONS_PER_TEST]}
        path = f"projects/{config.project}:testIamPermissions"
        held |= set(google.post("cloudresourcemanager", path, body).get("permissions", ()))
    missing = [permission for permission in needed if permission not in held]
    if missing:
        remedy = "apply the onboarding stack again, or ask the project's owner for them"
        yield problem("permissions", "create", f"missing: {', '.join(missing)}", remedy)
    else:
        yield ok("permissions", "create", f"all {len(needed)}")


def check_neighbours(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    """Clusters of one project share their workload identities, by the names of pods' accounts."""
    found = google.get("container", f"projects/{config.project}/locations/-/clusters")
    others = [
        cluster["name"]
        for cluster in found.get("clusters", ())
        if cluster["name"] != scope(config).cluster_name
        and DEPLOYMENT_TAG in cluster.get("resourceLabels", {})
    ]
    if others:
        why = f"also has {', '.join(others)}, whose pods could use the data of this deployment"
        yield problem("project", "deployments", why, "use one project for each deployment")
    else:
        yield ok("project", "deployments", "none in this project")
