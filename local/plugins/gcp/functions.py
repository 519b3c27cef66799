"""The SDK's functions that look something up."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, Final

from clickhouse_byoc.local.plugins.gcp.api import Api
from clickhouse_byoc.local.plugins.gcp.failures import readable
from clickhouse_byoc.local.plugins.gcp.links import last
from clickhouse_byoc.local.plugins.provider import Failure, InvalidInputsError, PluginError, Props

RULE_FIELDS = (
    *("backendService", "creationTimestamp", "description", "loadBalancingScheme", "name"),
    *("network", "networkTier", "region", "selfLink", "subnetwork", "target"),
)


def project_of(api: Api, args: Props) -> str:
    project = args.get("project") or args.get("projectId") or api.config.project
    if not project:
        raise PluginError("no project: set gcp:project in the stack, or GOOGLE_CLOUD_PROJECT")
    return str(project)


def get_client_config(api: Api, args: Props) -> Props:
    return {
        "accessToken": api.tokens.token(),
        "defaultLabels": {},
        "id": f"projects/{api.config.project}/regions/{api.config.region}",
        "project": api.config.project or "",
        "region": api.config.region or "",
        "zone": api.config.zone or "",
    }


def get_project(api: Api, args: Props) -> Props:
    found = api.request("GET", "cloudresourcemanager", f"projects/{project_of(api, args)}")
    parent = found.get("parent", {})
    labels = found.get("labels", {})
    return {
        "autoCreateNetwork": True,
        "billingAccount": "",
        "deletionPolicy": "PREVENT",
        "effectiveLabels": labels,
        "folderId": parent["id"] if parent.get("type") == "folder" else "",
        "id": f"projects/{found['projectId']}",
        "labels": labels,
        "name": found["name"],
        "number": found["projectNumber"],
        "orgId": parent["id"] if parent.get("type") == "organization" else "",
        "projectId": found["projectId"],
        "pulumiLabels": labels,
        "tags": {},
    }


def get_zones(api: Api, args: Props) -> Props:
    project, region = project_of(api, args), args.get("region") or api.config.region
    found = api.request("GET", "compute", f"projects/{project}/zones")["items"]
    names = [
        zone["name"]
        for zone in found
        if last(zone["region"]) == region and zone["status"] == args.get("status", zone["status"])
    ]
    return {
        **args,
        "id": f"projects/{project}/regions/{region}",
        "names": sorted(names),
        "project": project,
        "region": region,
    }


def get_engine_versions(api: Api, args: Props) -> Props:
    project = project_of(api, args)
    location = args.get("location") or api.config.region or api.config.zone
    path = f"projects/{project}/locations/{location}/serverConfig"
    found = api.request("GET", "container", path)
    prefix = args.get("versionPrefix", "")
    masters = [v for v in found["validMasterVersions"] if v.startswith(prefix)]
    nodes = [v for v in found["validNodeVersions"] if v.startswith(prefix)]
    channels = {channel["channel"]: channel for channel in found["channels"]}
    return {
        **args,
        "defaultClusterVersion": found["defaultClusterVersion"],
        "id": f"projects/{project}/locations/{location}",
        "latestMasterVersion": masters[0] if masters else "",
        "latestNodeVersion": nodes[0] if nodes else "",
        "releaseChannelDefaultVersion": {n: c["defaultVersion"] for n, c in channels.items()},
        "releaseChannelLatestVersion": {n: c["validVersions"][0] for n, c in channels.items()},
        "releaseChannelUpgradeTargetVersion": {
            n: c.get("upgradeTargetVersion", c["defaultVersion"]) for n, c in channels.items()
        },
        "validMasterVersions": masters,
        "validNodeVersions": nodes,
    }


def get_project_service_account(api: Api, args: Props) -> Props:
    project = project_of(api, args)
    found = api.request("GET", "storage", f"projects/{project}/serviceAccount")
    email = found["email_address"]
    return {
        **args,
        "emailAddress": email,
        "id": email,
        "member": f"serviceAccount:{email}",
        "project": project,
    }


def get_forwarding_rules(api: Api, args: Props) -> Props:
    project, region = project_of(api, args), args.get("region") or api.config.region
    path = f"projects/{project}/regions/{region}"
    found = api.request("GET", "compute", f"{path}/forwardingRules").get("items", ())
    rules = [
        {
            "ipAddress": rule.get("IPAddress", ""),
            "ipProtocol": rule.get("IPProtocol", ""),
            **{name: rule.get(name, "") for name in RULE_FIELDS},
            "ports": rule.get("ports", []),
            "project": project,
        }
        for rule in found
    ]
    return {**args, "id": path, "project": project, "region": region, "rules": rules}


Function = Callable[[Api, Props], Props]

FUNCTIONS: Final[Mapping[str, tuple[Function, frozenset[str]]]] = {
    "gcp:compute/getForwardingRules:getForwardingRules": (
        get_forwarding_rules,
        frozenset({"project", "region"}),
    ),
    "gcp:compute/getZones:getZones": (get_zones, frozenset({"project", "region", "status"})),
    "gcp:container/getEngineVersions:getEngineVersions": (
        get_engine_versions,
        frozenset({"location", "project", "versionPrefix"}),
    ),
    "gcp:organizations/getClientConfig:getClientConfig": (get_client_config, frozenset()),
    "gcp:organizations/getProject:getProject": (get_project, frozenset({"projectId"})),
    "gcp:storage/getProjectServiceAccount:getProjectServiceAccount": (
        get_project_service_account,
        frozenset({"project", "userProject"}),
    ),
}


def call_function(api: Api, token: str, args: Props) -> Props:
    function, known = FUNCTIONS[token]
    if unknown := sorted(args.keys() - known):
        reason = f"this stand-in does not support the argument; {token} has {sorted(known)}"
        raise InvalidInputsError(*(Failure(property=name, reason=reason) for name in unknown))
    with readable(token.rpartition(":")[2]):
        result: dict[str, Any] = function(api, args)
    return result
