"""The settings of the provider, from its configuration and from the genuine one's variables."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from clickhouse_byoc.local.plugins.provider import ConfigKey, Props

SERVICES: Final = {
    "cloudkms": ("kms", "https://cloudkms.googleapis.com/v1/"),
    "cloudresourcemanager": (
        "resourceManager",
        "https://cloudresourcemanager.googleapis.com/v1/",
    ),
    "compute": ("compute", "https://compute.googleapis.com/compute/v1/"),
    "container": ("container", "https://container.googleapis.com/v1/"),
    "dns": ("dns", "https://dns.googleapis.com/dns/v1/"),
    "iam": ("iam", "https://iam.googleapis.com/v1/"),
    "iamcredentials": ("iamCredentials", "https://iamcredentials.googleapis.com/v1/"),
    "serviceusage": ("serviceUsage", "https://serviceusage.googleapis.com/v1/"),
    "storage": ("storage", "https://storage.googleapis.com/storage/v1/"),
}
"""Each service's name in the settings, and its address."""

CONFIG_KEYS: Final[Mapping[str, ConfigKey]] = {
    "accessToken": ConfigKey(),
    "addPulumiAttributionLabel": ConfigKey(json=True),
    "billingProject": ConfigKey(),
    "credentials": ConfigKey(),
    "defaultLabels": ConfigKey(json=True),
    "impersonateServiceAccount": ConfigKey(),
    "impersonateServiceAccountDelegates": ConfigKey(json=True),
    "project": ConfigKey(),
    "region": ConfigKey(),
    "scopes": ConfigKey(json=True),
    "userProjectOverride": ConfigKey(json=True),
    "zone": ConfigKey(),
    "iamBetaCustomEndpoint": ConfigKey(),
    **{f"{name}CustomEndpoint": ConfigKey() for name, _ in SERVICES.values()},
}
VARIABLES: Final = {
    "accessToken": ("GOOGLE_OAUTH_ACCESS_TOKEN",),
    "billingProject": ("GOOGLE_BILLING_PROJECT",),
    "credentials": ("GOOGLE_CREDENTIALS", "GOOGLE_CLOUD_KEYFILE_JSON", "GCLOUD_KEYFILE_JSON"),
    "impersonateServiceAccount": ("GOOGLE_IMPERSONATE_SERVICE_ACCOUNT",),
    "project": (
        *("GOOGLE_PROJECT", "GOOGLE_CLOUD_PROJECT", "GCLOUD_PROJECT", "CLOUDSDK_CORE_PROJECT"),
    ),
    "region": ("GOOGLE_REGION", "GCLOUD_REGION", "CLOUDSDK_COMPUTE_REGION"),
    "zone": ("GOOGLE_ZONE", "GCLOUD_ZONE", "CLOUDSDK_COMPUTE_ZONE"),
}
ATTRIBUTION: Final = {"goog-pulumi-provisioned": "true"}


@dataclass(frozen=True, kw_only=True)
class GcpConfig:
    project: str | None = None
    region: str | None = None
    zone: str | None = None
    access_token: str | None = field(default=None, repr=False)
    credentials: str | None = field(default=None, repr=False)
    impersonated: str | None = None
    delegates: tuple[str, ...] = ()
    scopes: tuple[str, ...] = ("https://www.googleapis.com/auth/cloud-platform",)
    billing_project: str | None = None
    user_project_override: bool = False
    labels: Mapping[str, str] = field(default_factory=dict)
    """Labels that every resource gets."""
    endpoints: Mapping[str, str] = field(default_factory=dict)


def read_config(config: Props, env: Mapping[str, str]) -> GcpConfig:
    def setting(name: str) -> Any:
        given = (env[variable] for variable in VARIABLES.get(name, ()) if env.get(variable))
        return config[name] if name in config else next(given, None)

    attributed = config.get("addPulumiAttributionLabel", True)
    return GcpConfig(
        project=setting("project"),
        region=setting("region"),
        zone=setting("zone"),
        access_token=setting("accessToken"),
        credentials=setting("credentials"),
        impersonated=setting("impersonateServiceAccount"),
        delegates=tuple(config.get("impersonateServiceAccountDelegates", ())),
        scopes=tuple(config.get("scopes", GcpConfig.scopes)),
        billing_project=setting("billingProject"),
        user_project_override=config.get("userProjectOverride", False),
        labels={**(ATTRIBUTION if attributed else {}), **config.get("defaultLabels", {})},
        endpoints={
            service: endpoint(config, env, name) or address
            for service, (name, address) in SERVICES.items()
        },
    )


def endpoint(config: Props, env: Mapping[str, str], name: str) -> str | None:
    """The address set for a service; it ends in a slash after the version."""
    given = config.get(f"{name}CustomEndpoint") or env.get(endpoint_variable(name))
    return f"{given.rstrip('/')}/" if given else None


def endpoint_variable(name: str) -> str:
    words = re.sub(r"([A-Z])", r"_\1", name).upper()
    return f"GOOGLE_{words}_CUSTOM_ENDPOINT"
