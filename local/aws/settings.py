"""Startup settings of the local AWS."""

from __future__ import annotations

import base64
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from clickhouse_byoc.local.aws.eks.addon_pods import AddonPods


@dataclass(frozen=True, kw_only=True)
class EksSettings:
    """The one API server that stands behind every EKS cluster."""

    endpoint: str
    certificate_authority: str
    """The PEM bundle in base64, as DescribeCluster answers it."""
    issuer: str
    addon_pods: AddonPods | None = None
    """If not set, add-ons are only recorded."""


def eks_settings(endpoint: str, ca_file: Path | None, issuer: str) -> EksSettings:
    pem = ca_file.read_bytes() if ca_file else b""
    return EksSettings(
        endpoint=endpoint,
        certificate_authority=base64.b64encode(pem).decode(),
        issuer=issuer,
    )
