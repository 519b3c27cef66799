"""Workload identity pools and providers."""

from __future__ import annotations

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.mapping import Document
from clickhouse_byoc.local.plugins.gcp.resource import MaskedResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import Props

POOL = "projects/{project}/locations/global/workloadIdentityPools/{workloadIdentityPoolId}"


class WorkloadIdentityPool(MaskedResource):
    type_name = "gcp:iam/workloadIdentityPool:WorkloadIdentityPool"
    service = "iam"
    path = POOL
    own = ("attestationRules", "workloadIdentityPoolId")
    rules = Rules(replaces=("mode", "project", "workloadIdentityPoolId"))

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        given = {"workloadIdentityPoolId": props["workloadIdentityPoolId"]}
        return gcp.send("POST", self.address(props).rpartition("/")[0], document, **given)

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        found = gcp.find(id_)
        return None if found is None or found["state"] == "DELETED" else found


class WorkloadIdentityPoolProvider(WorkloadIdentityPool):
    type_name = "gcp:iam/workloadIdentityPoolProvider:WorkloadIdentityPoolProvider"
    path = f"{POOL}/providers/{{workloadIdentityPoolProviderId}}"
    own = ("workloadIdentityPoolId", "workloadIdentityPoolProviderId")
    rules = Rules(replaces=("project", "workloadIdentityPoolId", "workloadIdentityPoolProviderId"))

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        given = {"workloadIdentityPoolProviderId": props["workloadIdentityPoolProviderId"]}
        return gcp.send("POST", self.address(props).rpartition("/")[0], document, **given)
