"""Regions, zones and machine types, which nobody can change."""

from __future__ import annotations

from clickhouse_byoc.infra.config.gcp.machine_types import FAMILIES, MACHINE_TYPE
from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.compute.links import link
from clickhouse_byoc.local.gcp.discovery import Document, service
from clickhouse_byoc.local.gcp.errors import ApiError

ZONES = {"europe-west1": "bcd", "us-central1": "abcf", "us-east1": "bcd"}
"""Regions whose zones are not a, b and c."""


def zones_of(region: str) -> list[str]:
    return [f"{region}-{letter}" for letter in ZONES.get(region, "abc")]


def region(project: str, name: str) -> Document:
    path = f"projects/{project}/regions/{name}"
    zones = [link(f"projects/{project}/zones/{zone}") for zone in zones_of(name)]
    return {
        "kind": "compute#region",
        "name": name,
        "selfLink": link(path),
        "status": "UP",
        "zones": zones,
    }


def zone(project: str, name: str) -> Document:
    return {
        "kind": "compute#zone",
        "name": name,
        "region": link(f"projects/{project}/regions/{name[:-2]}"),
        "selfLink": link(f"projects/{project}/zones/{name}"),
        "status": "UP",
    }


def all_regions(call: Call) -> list[Document]:
    return [region(call.project, name) for name in service("compute").regions]


def all_zones(call: Call) -> list[Document]:
    return [
        zone(call.project, name)
        for region_name in service("compute").regions
        for name in zones_of(region_name)
    ]


def get_location(call: Call) -> Document:
    places = all_regions(call) if "region" in call.match.names else all_zones(call)
    for place in places:
        if place["selfLink"] == link(call.resource):
            return place
    raise ApiError(404, f"The resource '{call.resource}' was not found")


def machine_type(call: Call) -> Document:
    """Every zone offers the families that a stack file accepts."""
    name = call.match.names["machineType"]
    parts = MACHINE_TYPE.fullmatch(name)
    if parts is None or parts["family"] not in FAMILIES:
        raise ApiError(404, f"The resource '{call.resource}' was not found")
    return {
        "guestCpus": int(parts["cpus"]),
        "kind": "compute#machineType",
        "name": name,
        "selfLink": link(call.resource),
        "zone": call.match.names["zone"],
    }


HANDLERS: dict[str, Handler] = {
    "compute.machineTypes.get": machine_type,
    "compute.projects.get": lambda call: {"kind": "compute#project", "name": call.project},
    "compute.regions.get": get_location,
    "compute.regions.list": lambda call: {"kind": "compute#regionList", "items": all_regions(call)},
    "compute.zones.get": get_location,
    "compute.zones.list": lambda call: {"kind": "compute#zoneList", "items": all_zones(call)},
}
