"""The subscription in the local Azure, and how programs on this machine reach it."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import TYPE_CHECKING

from clickhouse_byoc.local.azure.environment import CA_FILE, Addresses
from clickhouse_byoc.local.instance import (
    AZURE_PORT,
    AZURE_STORAGE_PORT,
    Instance,
    write_atomically,
)
from clickhouse_byoc.local.internet import acme
from clickhouse_byoc.local.pki import write_trusted

if TYPE_CHECKING:
    from clickhouse_byoc.infra.azure.arm import Arm

REGION = "eastus2"
"""This matches Pulumi.local-azure.yaml."""
OPERATIONS_AT_ONCE = 32
"""The provider sleeps 20 seconds in each role assignment. Pulumi runs four for each core."""


def addresses(instance: Instance) -> Addresses:
    return Addresses(
        address=instance.azure_address,
        ca_file=instance.trusted_file,
        port=AZURE_PORT,
        storage_port=AZURE_STORAGE_PORT,
    )


def prepare_azure(instance: Instance) -> None:
    """The API server starts beside the emulator, and needs its authority at once."""
    from clickhouse_byoc.local.azure.server import ensure_certificates

    ensure_certificates(instance.pki_dir, instance.azure_address)


def install_aks_kinds(instance: Instance) -> None:
    from clickhouse_byoc.local.azure.cilium import install_cilium_kind

    install_cilium_kind(instance.admin_kubeconfig)


def azure_access(instance: Instance, env: Mapping[str, str]) -> dict[str, str]:
    """Variables of the engineer who owns the subscription."""
    write_trusted(instance, env, instance.pki_dir / CA_FILE, instance.internet_authority)
    owner = addresses(instance).owner()
    write_atomically(instance.azure_owner_file, json.dumps(owner), mode=0o600)
    return owner | {"PULUMI_PARALLEL": str(OPERATIONS_AT_ONCE)}


def as_owner(instance: Instance) -> Arm:
    from clickhouse_byoc.infra.azure.arm import arm_in

    return arm_in(addresses(instance).owner())


def through_proxy(instance: Instance) -> dict[str, str]:
    """Returns proxy settings for programs that insist on Azure's host names. The proxy forwards
    nothing, so they reach neither Azure nor a metadata service."""
    return {
        **dict.fromkeys(("HTTP_PROXY", "HTTPS_PROXY"), addresses(instance).proxy_url),
        "NO_PROXY": f"{acme.HOST},.svc,.cluster.local",
        "AZURE_TOKEN_CREDENTIALS": "WorkloadIdentityCredential",
    }
