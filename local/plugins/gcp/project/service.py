"""Services of a project: enabled while the resource exists."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.mapping import Document
from clickhouse_byoc.local.plugins.gcp.resource import GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import Props


class Service(GcpResource):
    type_name = "gcp:projects/service:Service"
    service = "serviceusage"
    path = "{project}/{service}"
    own = ("disableDependentServices", "disableOnDestroy", "checkIfServiceHasUsageOnDestroy")
    rules = Rules(replaces=("project", "service"))

    def api_path(self, id_: str) -> str:
        project, _, service = id_.partition("/")
        return f"projects/{project}/services/{service}"

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        return gcp.send("POST", f"{self.api_path(self.address(props))}:enable", {})

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        found = gcp.find(self.api_path(id_))
        if found is None or found["state"] != "ENABLED":
            return None
        return {"service": id_.partition("/")[2]}

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        if not known.get("disableOnDestroy"):
            return
        body: dict[str, Any] = {
            "disableDependentServices": bool(known.get("disableDependentServices"))
        }
        gcp.do("POST", f"{self.api_path(id_)}:disable", body)


class ServiceIdentity(GcpResource):
    """The account of a Google service in a project: it comes when it is first asked for, and
    stays."""

    type_name = "gcp:projects/serviceIdentity:ServiceIdentity"
    service = "serviceusage"
    path = "projects/{project}/services/{service}"
    own = ("service",)
    rules = Rules(replaces=("project", "service"))

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        return {}

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        done = gcp.do("POST", f"{id_}:generateServiceIdentity")
        email = done["response"]["email"]
        return {"email": email, "member": f"serviceAccount:{email}"}

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        """Google does not delete these accounts."""
