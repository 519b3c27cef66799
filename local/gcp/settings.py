"""Startup settings of the local Google Cloud."""

from __future__ import annotations

import base64
from dataclasses import dataclass, field
from datetime import timedelta
from pathlib import Path

DEFAULT_PROJECT = "byoc-local"


@dataclass(frozen=True, kw_only=True)
class GkeSettings:
    """The one API server that stands behind every GKE cluster."""

    endpoint: str = "127.0.0.1:6443"
    """Host and port: GKE answers an address without a scheme."""
    certificate_authority: str = ""
    """The PEM bundle in base64."""
    dns_endpoint: str = ""
    """Host of the DNS endpoint; without one, a name of Google's form that leads nowhere."""


@dataclass(frozen=True, kw_only=True)
class Settings:
    project: str = DEFAULT_PROJECT
    operations_take: timedelta = timedelta()
    member_domains: tuple[str, ...] | None = None
    """The organization policy iam.allowedPolicyMemberDomains, if it is enforced."""
    gke: GkeSettings = field(default_factory=GkeSettings)


def gke_settings(endpoint: str, ca_file: Path | None, dns_endpoint: str = "") -> GkeSettings:
    pem = ca_file.read_bytes() if ca_file else b""
    return GkeSettings(
        endpoint=endpoint.removeprefix("https://"),
        certificate_authority=base64.b64encode(pem).decode(),
        dns_endpoint=dns_endpoint.removeprefix("https://"),
    )
