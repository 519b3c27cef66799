"""Google's own service accounts in a project, which encrypt with the customer's keys."""

from collections.abc import Callable, Mapping
from enum import StrEnum

import pulumi
from pulumi_gcp import organizations, storage

from clickhouse_byoc.permissions.gcp.agents import KEY_AGENTS


class KeyPurpose(StrEnum):
    SECRETS = "secrets"
    BUCKETS = "buckets"
    VOLUMES = "volumes"
    TDE = "tde"
    """This key encrypts data keys. The deployment's own accounts use it; no Google service does."""


DOMAINS = {
    purpose: f"{KEY_AGENTS[purpose.value]}.iam.gserviceaccount.com"
    for purpose in (KeyPurpose.SECRETS, KeyPurpose.VOLUMES)
}
"""These agents exist as soon as the API of their service is enabled."""


def find_service_agents(
    project: str, opts: pulumi.InvokeOptions
) -> Mapping[KeyPurpose, pulumi.Output[str]]:
    """The agent that uses each key, as an IAM member. Google creates the agent of Cloud Storage
    when it is first asked for."""
    number = find_project_number(project, opts)
    buckets = storage.get_project_service_account_output(project=project, opts=opts).email_address
    found = {purpose: number.apply(agent(domain)) for purpose, domain in DOMAINS.items()}
    return {**found, KeyPurpose.BUCKETS: buckets.apply("serviceAccount:{}".format)}


def find_project_number(project: str, opts: pulumi.InvokeOptions) -> pulumi.Output[str]:
    number: pulumi.Output[str] = organizations.get_project_output(
        project_id=project, opts=opts
    ).number
    return number


def agent(domain: str) -> Callable[[str], str]:
    return f"serviceAccount:service-{{}}@{domain}".format
