"""Support access through Tailscale: outbound connections only, off by default."""

from __future__ import annotations

import re
from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.components.kubernetes.names import LOGIN_SERVER
from clickhouse_byoc.infra.config.cidr import Cidr
from clickhouse_byoc.infra.config.section import (
    Finding,
    Secret,
    SecretText,
    Section,
    pattern_validator,
    wrong,
)

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig

HEADSCALE_PREFIX = "hskey-auth-"
KEY_PREFIXES = ("tskey-auth-", "tskey-client-", HEADSCALE_PREFIX)
EARLIER_HEADSCALE_KEY = re.compile(r"[0-9a-f]{48}")
"""Before 0.28, its keys had no prefix."""
HOW_TO_SET = "pulumi config set --secret --path 'byoc:tailscale.authKey'"


def _auth_key(value: Secret) -> Secret:
    text = value.text
    if text is not None and not (
        text.startswith(KEY_PREFIXES) or EARLIER_HEADSCALE_KEY.fullmatch(text)
    ):
        raise wrong(
            "is not a valid Tailscale key",
            f"Use a key that begins with tskey-auth-, tskey-client- or hskey-auth-: {HOW_TO_SET}",
        )
    return value


TailnetTag = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"tag:[a-zA-Z][a-zA-Z0-9-]*",
            "is not a valid tailnet tag",
            "Use a tag such as tag:clickhouse-byoc",
        )
    ),
]

KubernetesName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"(?=.{1,63}$)[a-z0-9]([a-z0-9-]*[a-z0-9])?",
            "is not a valid Kubernetes name",
            "Use 1 to 63 lower-case letters, digits and hyphens",
        )
    ),
]


LoginServer = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            LOGIN_SERVER,
            "is not an https URL on port 443",
            "Use a URL such as https://headscale.example.com",
        )
    ),
]


class MonitoringAccess(StrEnum):
    ALWAYS = "always"
    ON_REQUEST = "onRequest"


class TailscaleConfig(Section):
    enabled: bool = Field(False, description="Install a subnet router")
    auth_key: Annotated[SecretText, AfterValidator(_auth_key)] | None = Field(
        None,
        description="OAuth client secret, which does not expire, or an auth key of Tailscale or"
        f" Headscale. Set it with {HOW_TO_SET}",
    )
    auth_key_file: str | None = Field(
        None,
        min_length=1,
        description="File that contains the key, relative to Pulumi.yaml; an alternative to"
        " authKey",
    )
    existing_secret: KubernetesName | None = Field(
        None,
        description="Secret in the namespace byoc-tailscale that has the key under authkey; an"
        " alternative to authKey",
    )
    tags: tuple[TailnetTag, ...] = Field(
        ("tag:clickhouse-byoc",),
        description="Tags of the router in the tailnet. Empty for Headscale, which takes them from"
        " the key",
    )
    hostname: KubernetesName | None = Field(
        None, description="Host name in the tailnet; <name>-router by default"
    )
    routes: tuple[Cidr, ...] = Field(
        (), description="Networks that the tailnet can reach; the Service address range by default"
    )
    login_server: LoginServer | None = Field(
        None, description="URL of your own coordination server, such as Headscale"
    )
    flow_logs: bool = Field(
        False,
        description="Let the router send its logs to Tailscale. A tailnet with network flow logs"
        " requires that",
    )
    monitoring: MonitoringAccess = Field(
        MonitoringAccess.ALWAYS,
        description="When the tailnet can reach Prometheus, Alertmanager, Thanos and Grafana:"
        " always, or only during an access request for the infrastructure's metrics",
    )

    @property
    def requested_tags(self) -> tuple[str, ...]:
        """Headscale refuses a login with a key that also requests tags."""
        key = self.auth_key.text if isinstance(self.auth_key, Secret) else None
        return () if self.login_server and (key or "").startswith(HEADSCALE_PREFIX) else self.tags


def check_tailscale(config: AnyConfig) -> Iterator[Finding]:
    tailscale = config.tailscale
    forms = {
        "authKey": tailscale.auth_key,
        "authKeyFile": tailscale.auth_key_file,
        "existingSecret": tailscale.existing_secret,
    }
    given = [name for name, value in forms.items() if value is not None]
    also = tuple(("tailscale", name) for name in forms)
    if len(given) > 1:
        for name in given[1:]:
            yield Finding(
                ("tailscale", name),
                f"cannot be combined with {given[0]}",
                "Use exactly one of authKey, authKeyFile and existingSecret",
                also,
            )
    if not tailscale.tags and tailscale.login_server is None:
        yield Finding(
            ("tailscale", "tags"),
            "is empty, so the router would belong to a person",
            "Use a tag such as tag:clickhouse-byoc",
            (("tailscale", "loginServer"),),
        )
    if tailscale.enabled and not given:
        yield Finding(
            ("tailscale", "authKey"),
            "although tailscale.enabled is true",
            f"Run `{HOW_TO_SET}`, or set authKeyFile or existingSecret",
            (*also, ("tailscale", "enabled")),
        )
