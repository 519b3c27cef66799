"""Service accounts and custom roles."""

from __future__ import annotations

from collections.abc import Collection

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.links import last
from clickhouse_byoc.local.plugins.gcp.mapping import Document, Names
from clickhouse_byoc.local.plugins.gcp.resource import GcpResource, MaskedResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import Props

MASKS = {"displayName": "display_name", "description": "description"}


class Account(GcpResource):
    type_name = "gcp:serviceaccount/account:Account"
    service = "iam"
    path = "projects/{project}/serviceAccounts/{accountId}@{project}.iam.gserviceaccount.com"
    own = ("accountId", "createIgnoreAlreadyExists", "disabled", "member")
    acted_on = ("disabled",)
    rules = Rules(replaces=("accountId", "project"))

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        body = {"accountId": props["accountId"], "serviceAccount": document}
        return gcp.send("POST", f"projects/{props['project']}/serviceAccounts", body)

    def finish(self, gcp: Gcp, id_: str, props: Props) -> None:
        if props.get("disabled"):
            gcp.send("POST", f"{id_}:disable", {})

    def outputs(self, id_: str, found: Document, known: Props) -> Props:
        told = super().outputs(id_, found, known)
        more = {"disabled": True} if found.get("disabled") else {}
        if "disabled" in known and not more:
            more = {"disabled": False}
        email = found["email"]
        return told | more | {"accountId": email.split("@")[0], "member": f"serviceAccount:{email}"}

    def from_id(self, id_: str) -> Props:
        return {"project": id_.split("/")[1]}

    def change(
        self, gcp: Gcp, id_: str, changed: Collection[str], inputs: Props, live: Document
    ) -> None:
        if "disabled" in changed:
            gcp.send("POST", f"{id_}:{'disable' if inputs.get('disabled') else 'enable'}", {})
        if rest := sorted(set(changed) - {"disabled"}):
            account = {name: inputs.get(name, "") for name in rest}
            mask = ",".join(MASKS[name] for name in rest)
            gcp.send("PATCH", id_, {"serviceAccount": account, "updateMask": mask})


class CustomRole(MaskedResource):
    """The id of a deleted role is taken for weeks: such a role is brought back."""

    type_name = "gcp:projects/iAMCustomRole:IAMCustomRole"
    service = "iam"
    path = "projects/{project}/roles/{roleId}"
    names = Names(renamed={"permissions": "includedPermissions"})
    own = ("roleId",)
    rules = Rules(
        replaces=("project", "roleId"), unordered=("permissions",), defaults={"stage": "GA"}
    )

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        path = self.address(props)
        old = gcp.find(path)
        if old and old.get("deleted"):
            gcp.send("POST", f"{path}:undelete", {})
            return gcp.send("PATCH", path, document, updateMask=",".join(document))
        body = {"roleId": props["roleId"], "role": document}
        return gcp.send("POST", path.rpartition("/")[0], body)

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        found = gcp.find(id_)
        return None if found is None or found.get("deleted") else found

    def outputs(self, id_: str, found: Document, known: Props) -> Props:
        return super().outputs(id_, found, known) | {"deleted": False, "roleId": last(id_)}
