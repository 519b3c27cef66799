"""Variables that lead Google's clients and the Pulumi provider to a local Google Cloud."""

from __future__ import annotations

SERVICES = {
    "BILLING": "cloudbilling",
    "CONTAINER": "container",
    "COMPUTE": "compute",
    "DNS": "dns",
    "IAM": "iam",
    "IAM_BETA": "iam",
    "IAM_CREDENTIALS": "iamcredentials",
    "KMS": "cloudkms",
    "RESOURCE_MANAGER": "cloudresourcemanager",
    "SERVICE_USAGE": "serviceusage",
    "STORAGE": "storage",
}
"""The provider's name of each service, and its path."""


def environment(
    url: str, project: str, region: str, credential: str = "local", storage_url: str = ""
) -> dict[str, str]:
    """Returns the variables for `pulumi up` against the server at `url`. `storage_url` is that of
    Cloud Storage with its objects, if it is served."""
    roots = {"storage": storage_url or url}
    return {
        "GOOGLE_CLOUD_PROJECT": project,
        "GOOGLE_OAUTH_ACCESS_TOKEN": credential,
        "GOOGLE_REGION": region,
        **{
            f"GOOGLE_{name}_CUSTOM_ENDPOINT": f"{roots.get(path, url)}/{path}/v1/"
            for name, path in SERVICES.items()
        },
    }
