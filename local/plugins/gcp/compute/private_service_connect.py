"""Forwarding rules and service attachments."""

from __future__ import annotations

from clickhouse_byoc.local.plugins.gcp.mapping import Names
from clickhouse_byoc.local.plugins.gcp.resource import NAME, GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules


class ForwardingRule(GcpResource):
    type_name = "gcp:compute/forwardingRule:ForwardingRule"
    path = "projects/{project}/regions/{region}/forwardingRules/{name}"
    names = Names(
        renamed={
            "forwardingRuleId": "id",
            "ipAddress": "IPAddress",
            "ipProtocol": "IPProtocol",
        }
    )
    labels = "labels"
    own = ("recreateClosedPsc",)
    rules = Rules(
        replaces=(
            *("allPorts", "backendService", "description", "ipAddress", "ipCollection"),
            *("ipProtocol", "ipVersion", "isMirroringCollector", "loadBalancingScheme", "name"),
            *("network", "networkTier", "noAutomateDnsZone", "portRange", "ports", "project"),
            *("region", "serviceDirectoryRegistrations", "serviceLabel", "sourceIpRanges"),
            *("subnetwork", "target"),
        ),
        links=("backendService", "ipAddress", "network", "subnetwork", "target"),
        defaults={"loadBalancingScheme": "EXTERNAL"},
        auto_name=NAME,
        volatile=("labelFingerprint", "pscConnectionStatus"),
        write_only=("ipAddress",),
    )


class ServiceAttachment(GcpResource):
    type_name = "gcp:compute/serviceAttachment:ServiceAttachment"
    path = "projects/{project}/regions/{region}/serviceAttachments/{name}"
    names = Names(renamed={"pscServiceAttachmentIds": "pscServiceAttachmentId"})
    own = ("sendPropagatedConnectionLimitIfZero", "showNatIps")
    rules = Rules(
        replaces=("domainNames", "name", "project", "region"),
        links=("natSubnets", "targetService"),
        unordered=("consumerAcceptLists", "consumerRejectLists"),
        auto_name=NAME,
        volatile=("connectedEndpoints", "fingerprint"),
    )


class RegionBackendService(GcpResource):
    type_name = "gcp:compute/regionBackendService:RegionBackendService"
    path = "projects/{project}/regions/{region}/backendServices/{name}"
    names = Names(
        renamed={
            "connectionDrainingTimeoutSec": "connectionDraining.drainingTimeoutSec",
            "generatedId": "id",
        }
    )
    rules = Rules(
        replaces=("loadBalancingScheme", "name", "network", "params", "project", "region"),
        links=("healthChecks", "network"),
        defaults={"loadBalancingScheme": "INTERNAL"},
        auto_name=NAME,
        volatile=("fingerprint",),
    )
