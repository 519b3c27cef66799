"""Google's own service accounts, which work for a project."""

KEY_AGENTS = {
    "secrets": "container-engine-robot",
    "buckets": "gs-project-accounts",
    "volumes": "compute-system",
}
"""The keys say what each agent encrypts with the deployment's keys."""
GKE = KEY_AGENTS["secrets"]


def agent_email(agent: str, project_number: str) -> str:
    return f"service-{project_number}@{agent}.iam.gserviceaccount.com"


def instances_email(project_number: str) -> str:
    """The account that creates nodes."""
    return f"{project_number}@cloudservices.gserviceaccount.com"
