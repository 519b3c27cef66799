"""A fake of what the control plane reads in an Azure subscription before its preflight."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

import httpx2

from clickhouse_byoc.infra.azure.arm import Arm

SUBSCRIPTION = "abcdef22-2222-4222-8222-222222222222"
TENANT = "11111111-1111-4111-8111-111111111111"
CLIENT_IDS = {
    phase: f"5555555{number}-5555-4555-8555-555555555555"
    for number, phase in enumerate(("provision", "operate", "deprovision", "read"))
}
GROUPS = f"/subscriptions/{SUBSCRIPTION}/resourceGroups"
NETWORK = f"{GROUPS}/network/providers/Microsoft.Network/virtualNetworks/hub"
IDENTITIES = (
    f"{GROUPS}/clickhouse-byoc-clickhouse-access"
    "/providers/Microsoft.ManagedIdentity/userAssignedIdentities"
)


@dataclass(kw_only=True)
class FakeSubscription:
    organization: str | None = None
    """For which its owner applied the template."""
    client_ids: dict[str, str] = field(default_factory=lambda: dict(CLIENT_IDS))
    status: int = 200
    asked: list[str] = field(default_factory=list)

    def arm_in(self, environment: object, **identity: str | None) -> Arm:
        transport = httpx2.MockTransport(self.answer)
        return Arm(http=httpx2.Client(base_url="https://arm.test", transport=transport), token=str)

    def answer(self, request: httpx2.Request) -> httpx2.Response:
        self.asked.append(request.url.path)
        document = self.documents().get(request.url.path)
        if self.status != 200 or document is None:
            return httpx2.Response(404 if self.status == 200 else self.status)
        return httpx2.Response(200, json=document)

    def documents(self) -> dict[str, Any]:
        tags = {"byoc-external-id": self.organization} if self.organization else None
        identities = [
            {"name": f"clickhouse-{phase}", "tags": tags, "properties": {"clientId": client_id}}
            for phase, client_id in self.client_ids.items()
        ]
        return {
            IDENTITIES: {"value": identities},
            f"{NETWORK}/subnets/nodes": {"properties": {"addressPrefix": "10.62.0.0/22"}},
            f"{NETWORK}/subnets/api": {"properties": {"addressPrefix": "10.62.4.0/28"}},
        }
