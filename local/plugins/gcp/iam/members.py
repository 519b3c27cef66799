"""Members of IAM policies: each resource is one member's role, in a policy that others change."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, ClassVar

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.failures import RefusedError
from clickhouse_byoc.local.plugins.gcp.links import last, relative
from clickhouse_byoc.local.plugins.gcp.mapping import Document
from clickhouse_byoc.local.plugins.gcp.resource import GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import PluginError, Props

TRIES = 12
VERSION = 3
"""The version of policies that have conditions."""

CONFLICTS = (409, 412)
EVERYTHING = ("condition", "member", "role")


class IamMember(GcpResource):
    """Base of the types; a type says where the policy is."""

    target: ClassVar[str]
    """The property that names the resource with the policy."""
    reads_by: ClassVar[str] = "POST"

    def policy_of(self, props: Props) -> str:
        return relative(str(props[self.target]))

    def get_policy(self, gcp: Gcp, resource: str) -> Document:
        if self.reads_by == "GET":
            query: dict[str, Any] = {"options.requestedPolicyVersion": VERSION}
            return gcp.get(f"{resource}:getIamPolicy", **query)
        body = {"options": {"requestedPolicyVersion": VERSION}}
        return gcp.send("POST", f"{resource}:getIamPolicy", body)

    def set_policy(self, gcp: Gcp, resource: str, policy: Document) -> None:
        gcp.send("POST", f"{resource}:setIamPolicy", {"policy": policy})

    def address(self, props: Props) -> str:
        condition = props.get("condition") or {}
        parts = [self.policy_of(props), props["role"], props["member"], condition.get("title")]
        return "/".join(part for part in parts if part)

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        def added(bindings: list[Document]) -> list[Document]:
            for binding in bindings:
                if matches(binding, props):
                    members = [*binding["members"], props["member"]]
                    return [b | {"members": members} if b is binding else b for b in bindings]
            new: Document = {"role": props["role"], "members": [props["member"]]}
            if props.get("condition"):
                new["condition"] = props["condition"]
            return [*bindings, new]

        self.put(gcp, self.policy_of(props), added)
        return {}

    def put(
        self, gcp: Gcp, resource: str, changed: Callable[[list[Document]], list[Document]]
    ) -> None:
        """Change the policy as it is now; again, if somebody else was faster."""
        with self.api.lock(resource):
            for left in reversed(range(TRIES)):
                policy = self.get_policy(gcp, resource)
                bindings = changed(policy.get("bindings", []))
                try:
                    new = {**policy, "bindings": bindings, "version": VERSION}
                    self.set_policy(gcp, resource, new)
                    break
                except RefusedError as refusal:
                    if refusal.status not in CONFLICTS or not left:
                        raise

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        policy = self.get_policy(gcp, self.policy_of(known))
        for binding in policy.get("bindings", ()):
            if matches(binding, known) and known["member"] in binding["members"]:
                found = {name: known[name] for name in (self.target, "member", "role")}
                condition = {"condition": binding["condition"]} if "condition" in binding else {}
                return found | condition | {"etag": policy["etag"]}
        return None

    def from_id(self, id_: str) -> Props:
        """`<resource> <role> <member>`, as the genuine provider takes them, with a condition's
        title at the end."""
        parts = id_.split(" ")
        if len(parts) not in (3, 4):
            raise PluginError(f"import it by '<{self.target}> <role> <member>', not {id_!r}")
        found: Props = {self.target: parts[0], "role": parts[1], "member": parts[2]}
        return found | ({"condition": {"title": parts[3]}} if len(parts) > 3 else {})

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        def left(bindings: list[Document]) -> list[Document]:
            kept = []
            for binding in bindings:
                members = binding["members"]
                if matches(binding, known):
                    members = [member for member in members if member != known["member"]]
                if members:
                    kept.append(binding | {"members": members})
            return kept

        self.put(gcp, self.policy_of(known), left)


def matches(binding: Document, props: Props) -> bool:
    """The same role under the same condition. An import knows only the title."""
    mine, theirs = props.get("condition") or {}, binding.get("condition") or {}
    compared = ("title", "expression") if "expression" in mine else ("title",)
    return binding["role"] == props["role"] and all(mine.get(k) == theirs.get(k) for k in compared)


class ProjectMember(IamMember):
    type_name = "gcp:projects/iAMMember:IAMMember"
    service = "cloudresourcemanager"
    path = "{project}"
    target = "project"
    rules = Rules(replaces=("project", *EVERYTHING))

    def policy_of(self, props: Props) -> str:
        return f"projects/{last(str(props['project']))}"


class ServiceAccountMember(IamMember):
    type_name = "gcp:serviceaccount/iAMMember:IAMMember"
    service = "iam"
    path = "{serviceAccountId}"
    target = "serviceAccountId"
    rules = Rules(replaces=("serviceAccountId", *EVERYTHING))


class CryptoKeyMember(IamMember):
    type_name = "gcp:kms/cryptoKeyIAMMember:CryptoKeyIAMMember"
    service = "cloudkms"
    path = "{cryptoKeyId}"
    target = "cryptoKeyId"
    reads_by = "GET"
    rules = Rules(replaces=("cryptoKeyId", *EVERYTHING))


class KeyRingMember(IamMember):
    type_name = "gcp:kms/keyRingIAMMember:KeyRingIAMMember"
    service = "cloudkms"
    path = "{keyRingId}"
    target = "keyRingId"
    reads_by = "GET"
    rules = Rules(replaces=("keyRingId", *EVERYTHING))


class ManagedZoneMember(IamMember):
    type_name = "gcp:dns/dnsManagedZoneIamMember:DnsManagedZoneIamMember"
    service = "dns"
    path = "{project}/{managedZone}"
    target = "managedZone"
    rules = Rules(replaces=("managedZone", "project", *EVERYTHING), links=("managedZone",))

    def policy_of(self, props: Props) -> str:
        zone = relative(str(props["managedZone"]))
        project = props.get("project") or self.api.config.project
        return zone if zone.startswith("projects/") else f"projects/{project}/managedZones/{zone}"


class BucketMember(IamMember):
    type_name = "gcp:storage/bucketIAMMember:BucketIAMMember"
    service = "storage"
    path = "{bucket}"
    target = "bucket"
    rules = Rules(replaces=("bucket", *EVERYTHING))

    def policy_of(self, props: Props) -> str:
        return f"b/{last(str(props['bucket']))}"

    def get_policy(self, gcp: Gcp, resource: str) -> Document:
        return gcp.get(f"{resource}/iam", optionsRequestedPolicyVersion=VERSION)

    def set_policy(self, gcp: Gcp, resource: str, policy: Document) -> None:
        gcp.send("PUT", f"{resource}/iam", policy)
