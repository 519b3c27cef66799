"""Turns on the parts that the local stack leaves out so that it starts quickly."""

from __future__ import annotations

import subprocess
from collections.abc import Mapping

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.local import azure_cloud
from clickhouse_byoc.local.accounts import in_account
from clickhouse_byoc.local.azure.environment import SUBSCRIPTION
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT
from clickhouse_byoc.local.google_cloud import as_owner
from clickhouse_byoc.local.instance import CUSTOMER_ACCOUNT, Instance
from clickhouse_byoc.local.internet import acme
from clickhouse_byoc.local.pki import INGRESS_DOMAIN


def enable_all(instance: Instance, env: Mapping[str, str]) -> None:
    """Changes the stack file. `env` points Pulumi to the local cloud."""
    values = {
        "tailscale.enabled": "true",
        "monitoring.kubeStateMetrics": "true",
        "monitoring.longTerm": "true",
        "monitoring.logs.enabled": "true",
    }
    if instance.cloud in ZONES:
        zone_key, ensure_zone = ZONES[instance.cloud]
        values |= {
            f"endpoints.{zone_key}": ensure_zone(instance),
            "endpoints.certificateEmail": f"admin@{INGRESS_DOMAIN}",
            "endpoints.acmeServer": acme.DIRECTORY,
        }
        configure(instance, env, "rm", "byoc:endpoints.tlsSecret")
    pairs = (f"--plaintext=byoc:{key}={value}" for key, value in values.items())
    configure(instance, env, "set-all", *pairs)


def ensure_hosted_zone(instance: Instance) -> str:
    route53, name = in_account("route53", instance, CUSTOMER_ACCOUNT), f"{INGRESS_DOMAIN}."
    existing = [zone for zone in route53.list_hosted_zones()["HostedZones"] if zone["Name"] == name]
    if not existing:
        existing.append(route53.create_hosted_zone(Name=name, CallerReference=name)["HostedZone"])
    return str(existing[0]["Id"].rpartition("/")[2])


def ensure_managed_zone(instance: Instance) -> str:
    path, name = f"dns/v1/projects/{DEFAULT_PROJECT}/managedZones", INGRESS_DOMAIN.replace(".", "-")
    if all(zone["name"] != name for zone in as_owner(instance, "GET", path)["managedZones"]):
        zone = {"name": name, "dnsName": f"{INGRESS_DOMAIN}.", "description": "Local endpoints"}
        as_owner(instance, "POST", path, zone)
    return name


def ensure_azure_zone(instance: Instance) -> str:
    """Creates the zone in its own resource group, like a customer's zone."""
    arm, group = azure_cloud.as_owner(instance), f"/subscriptions/{SUBSCRIPTION}/resourceGroups/dns"
    zone = f"{group}/providers/Microsoft.Network/dnsZones/{INGRESS_DOMAIN}"
    arm.call("PUT", group, {"location": azure_cloud.REGION})
    arm.call("PUT", zone, {"location": "global", "properties": {}})
    return zone


ZONES = {
    Cloud.AWS: ("hostedZoneId", ensure_hosted_zone),
    Cloud.GCP: ("dnsZone", ensure_managed_zone),
    Cloud.AZURE: ("dnsZone", ensure_azure_zone),
}


def configure(instance: Instance, env: Mapping[str, str], *words: str) -> None:
    argv = ["pulumi", "config", *words, "--path", "--stack", instance.stack]
    done = subprocess.run(
        argv, cwd=instance.checkout, env=env, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise LocalError(
            f"Cannot change the stack file: {done.stderr.strip()}",
            f"Check it with `byoc config check {instance.stack}`.",
        )
