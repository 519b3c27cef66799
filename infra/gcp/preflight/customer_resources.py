"""Checks that a shared VPC and the customer's keys grant the roles that the deployment needs."""

from collections.abc import Iterator, Mapping
from typing import Any

from control.operations.deployments.account_check import CheckResult
from infra.config.gcp.stack import GcpStackConfig
from infra.gcp.google import Google
from infra.gcp.scope import owner_admits_to_keys
from infra.preflight.finding import ok, problem
from permissions.gcp.agents import GKE, KEY_AGENTS, agent_email, instances_email
from permissions.gcp.deployment import KEY_ROLE

HOST_ROLE = "roles/container.hostServiceAgentUser"
NETWORK_ROLE = "roles/compute.networkUser"
Policy = Mapping[str, Any]


def check_shared_vpc(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    """Without these roles GKE creates no cluster, or no firewall rules for its load balancers."""
    own = config.network.vpc
    if own is None or own.host_project in (None, config.project):
        return
    number = project_number(config, google)
    gke, instances = agent_email(GKE, number), instances_email(number)
    host = f"projects/{own.host_project}"
    project = google.post("cloudresourcemanager", f"{host}:getIamPolicy", {})
    place = f"{host}/regions/{config.region}/subnetworks/{own.subnetwork}"
    subnetwork = google.get("compute", f"{place}/getIamPolicy")
    for email, role, policies in (
        (gke, HOST_ROLE, (project,)),
        (gke, NETWORK_ROLE, (project, subnetwork)),
        (instances, NETWORK_ROLE, (project, subnetwork)),
    ):
        if any(has(policy, role, email) for policy in policies):
            yield ok("network", role, f"{email} has it")
        else:
            remedy = (
                f"ask its owner to run `gcloud projects add-iam-policy-binding {own.host_project}"
                f" --member=serviceAccount:{email} --role={role} --condition=None`"
            )
            yield problem("network", role, f"{email} lacks it in {own.host_project}", remedy)


def check_own_keys(config: GcpStackConfig, google: Google) -> Iterator[CheckResult]:
    by_owner = owner_admits_to_keys(config)
    for purpose, key in config.encryption.own_keys.items():
        field = f"{purpose}Key"
        found = google.find("cloudkms", key)
        if found is None:
            yield problem("encryption", field, f"{key} does not exist", "correct its name")
            continue
        state = (found.get("primary") or {}).get("state", "without a primary version")
        if state != "ENABLED":
            yield problem("encryption", field, f"{key} is {state}", "enable its primary version")
        elif by_owner and purpose in KEY_AGENTS:
            yield admitted(config, google, purpose, key)
        else:
            yield ok("encryption", field, "enabled")


def admitted(config: GcpStackConfig, google: Google, purpose: str, key: str) -> CheckResult:
    """Google's agent must be able to use a key whose policy the operator cannot change."""
    email = agent_email(KEY_AGENTS[purpose], project_number(config, google))
    if has(google.get("cloudkms", f"{key}:getIamPolicy"), KEY_ROLE, email):
        return ok("encryption", f"{purpose}Key", f"enabled, and {email} may use it")
    _, project, _, location, _, ring, _, name = key.split("/")
    remedy = (
        f"run `gcloud kms keys add-iam-policy-binding {name} --keyring={ring}"
        f" --location={location} --project={project} --member=serviceAccount:{email}"
        f" --role={KEY_ROLE} --condition=None`"
    )
    return problem("encryption", f"{purpose}Key", f"{email} may not use it", remedy)


def project_number(config: GcpStackConfig, google: Google) -> str:
    found = google.get("cloudresourcemanager", f"projects/{config.project}")
    return str(found["projectNumber"])


def has(policy: Policy, role: str, email: str) -> bool:
    member = f"serviceAccount:{email}"
    return any(
        binding["role"] == role and member in binding.get("members", ())
        for binding in policy.get("bindings", ())
    )
