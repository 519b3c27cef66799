"""Private Service Connect: a load balancer's forwarding rule, the attachment that publishes it, and
the endpoints of consumers."""

from __future__ import annotations

from ipaddress import IPv4Network

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.addresses import COLLECTIONS, first_free
from clickhouse_byoc.local.gcp.compute.kind import Kind
from clickhouse_byoc.local.gcp.compute.links import path_of
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import invalid

ATTACHMENT = "/serviceAttachments/"
GOOGLE_APIS = frozenset({"all-apis", "vpc-sc"})


def fill_rule(call: Call, new: Document, old: Document) -> None:
    if old:
        return
    target = new.get("target", "")
    if bool(target) is bool(new.get("backendService")):
        raise invalid("Exactly one of 'target' and 'backendService' must be specified.", "required")
    if ATTACHMENT in target or target in GOOGLE_APIS:
        if new.get("loadBalancingScheme"):
            raise invalid("A rule for Private Service Connect has no loadBalancingScheme.")
        new["pscConnectionId"] = new["id"]
    else:
        new.setdefault("loadBalancingScheme", "EXTERNAL")
    new["IPAddress"] = address_of(call, new)
    new.setdefault("IPProtocol", "TCP")
    new.setdefault("networkTier", "PREMIUM")


def address_of(call: Call, new: Document) -> str:
    given = new.get("IPAddress", "")
    if "/" in given:
        found = call.entry(path_of(given))
        if found is None:
            raise invalid(f"Invalid value for field 'resource.IPAddress': '{given}'.")
        found.document |= {"status": "IN_USE", "users": [new["selfLink"]]}
        return str(found.document["address"])
    if given:
        return str(given)
    subnetwork = call.entry(path_of(new.get("subnetwork", "")))
    cidr = subnetwork.document["ipCidrRange"] if subnetwork else "198.51.100.0/24"
    return first_free(call, IPv4Network(cidr), 1)


def after_rule_insert(call: Call, path: str, document: Document) -> None:
    """The attachment decides whether a consumer is admitted."""
    if ATTACHMENT not in document.get("target", ""):
        return
    attachment = call.entry(path_of(document["target"]))
    if attachment is None:
        return
    status = admission(attachment.document, call.project)
    document["pscConnectionStatus"] = status
    endpoint = {
        "consumerNetwork": document.get("network", ""),
        "endpoint": document["selfLink"],
        "pscConnectionId": document["id"],
        "status": status,
    }
    held = attachment.document.get("connectedEndpoints", ())
    attachment.document["connectedEndpoints"] = [*held, endpoint]


def admission(attachment: Document, project: str) -> str:
    if project in map(last_segment, attachment.get("consumerRejectLists") or ()):
        return "REJECTED"
    if attachment["connectionPreference"] == "ACCEPT_AUTOMATIC":
        return "ACCEPTED"
    accepted = attachment.get("consumerAcceptLists") or ()
    named = (last_segment(each.get("projectIdOrNum") or "") for each in accepted)
    return "ACCEPTED" if project in named else "PENDING"


def last_segment(path: str) -> str:
    return path.rpartition("/")[2]


def before_rule_delete(call: Call, path: str) -> None:
    document = call.require_entry().document
    for collection in COLLECTIONS:
        for entry in call.store.entries_of(collection):
            if document["selfLink"] in entry.document.get("users", ()):
                del entry.document["users"]
                entry.document["status"] = "RESERVED"
    attachment = call.entry(path_of(document.get("target", "")))
    if attachment:
        held = attachment.document.get("connectedEndpoints", ())
        left = [each for each in held if each["endpoint"] != document["selfLink"]]
        attachment.document["connectedEndpoints"] = left


def fill_attachment(call: Call, new: Document, old: Document) -> None:
    for field in ("connectionPreference", "natSubnets"):
        if not new.get(field):
            raise invalid(f"Required field 'resource.{field}' not specified", "required")
    for link in new["natSubnets"]:
        subnetwork = call.entry(path_of(link))
        if subnetwork is None or subnetwork.document["purpose"] != "PRIVATE_SERVICE_CONNECT":
            raise invalid(
                f"Invalid value for field 'resource.natSubnets': '{link}'. Subnetwork must have"
                " purpose=PRIVATE_SERVICE_CONNECT."
            )
        for other in call.store.entries_of("compute.serviceAttachments"):
            same = other.document["selfLink"] == new["selfLink"]
            if not same and link in other.document["natSubnets"]:
                raise invalid(f"The subnetwork '{link}' is used by another service attachment.")
    new.setdefault("enableProxyProtocol", False)
    new.setdefault("reconcileConnections", False)
    new.setdefault("pscServiceAttachmentId", {"high": "0", "low": new["id"]})
    for endpoint in new.get("connectedEndpoints", ()):
        if new["reconcileConnections"] or endpoint["status"] == "PENDING":
            endpoint["status"] = admission(new, path_of(endpoint["endpoint"]).split("/")[1])


FORWARDING_RULES, GLOBAL_FORWARDING_RULES = (
    Kind(
        collection=f"compute.{collection}",
        noun="forwardingRule",
        changeable=frozenset({"allowGlobalAccess", "allowPscGlobalAccess", "sourceIpRanges"}),
        fill=fill_rule,
        after_insert=after_rule_insert,
        before_delete=before_rule_delete,
        has_fingerprint=True,
        labelled=True,
    )
    for collection in ("forwardingRules", "globalForwardingRules")
)
SERVICE_ATTACHMENTS = Kind(
    collection="compute.serviceAttachments",
    noun="serviceAttachment",
    changeable=frozenset(
        {
            *("connectedEndpoints", "connectionPreference", "consumerAcceptLists", "description"),
            *("consumerRejectLists", "enableProxyProtocol", "natSubnets"),
            *("propagatedConnectionLimit", "reconcileConnections", "targetService"),
        }
    ),
    fill=fill_attachment,
    has_fingerprint=True,
)
HEALTH_CHECKS, REGION_HEALTH_CHECKS = (
    Kind(
        collection=f"compute.{collection}",
        noun="healthCheck",
        changeable=frozenset(
            {
                *("checkIntervalSec", "description", "healthyThreshold", "httpHealthCheck"),
                *("httpsHealthCheck", "logConfig", "tcpHealthCheck", "timeoutSec", "type"),
                "unhealthyThreshold",
            }
        ),
    )
    for collection in ("healthChecks", "regionHealthChecks")
)
BACKEND_SERVICES = Kind(
    collection="compute.regionBackendServices",
    noun="backendService",
    changeable=frozenset({"backends", "connectionDraining", "description", "healthChecks"}),
    defaults={"sessionAffinity": "NONE", "timeoutSec": 30},
    has_fingerprint=True,
)
