"""Resource Manager as a table of answers, for states that the local Azure does not have."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

import httpx2

from clickhouse_byoc.infra.azure.arm import Arm
from clickhouse_byoc.infra.azure.subscription import Subscription
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.permissions.azure.names import Scope

SUBSCRIPTION, TENANT = (
    "22222222-2222-4222-8222-222222222222",
    "11111111-1111-4111-8111-111111111111",
)
OF = Scope(name="acme", region="eastus2", subscription=SUBSCRIPTION)
STACK: dict[str, Any] = {
    "cloud": "azure",
    "name": OF.name,
    "region": OF.region,
    "subscription": SUBSCRIPTION,
    "tenant": TENANT,
    "cluster": {"apiAllowedCidrs": ["11.22.33.0/24"]},
}
OPERATED = {"access": {"clientIds": dict.fromkeys(("provision", "operate", "deprovision"), TENANT)}}
CLUSTER = OF.resource_id("Microsoft.ContainerService/managedClusters", OF.cluster_name)
SHARED = f"{OF.subscription_id}/resourceGroups/shared/providers"
"""The beginning of the IDs of the customer's own resources."""
Answer = dict[str, Any] | list[Any] | int | Callable[[Any], dict[str, Any]]
"""A resource, a collection, a status, or a function of the request's body."""


@dataclass
class FakeArm:
    answers: dict[str, Answer] = field(default_factory=dict)
    readable: str = "/"
    """Everything outside this scope is refused."""

    def respond(self, request: httpx2.Request) -> httpx2.Response:
        assert request.url.params["api-version"]
        path = request.url.path
        answer = self.answers.get(path, 404) if path.startswith(self.readable) else 403
        if isinstance(answer, int):
            return httpx2.Response(answer, json={"error": {"code": "Refused", "message": path}})
        if callable(answer):
            answer = answer(json.loads(request.content))
        return httpx2.Response(200, json={"value": answer} if isinstance(answer, list) else answer)

    @property
    def client(self) -> Arm:
        http = httpx2.Client(
            base_url="https://arm.test", transport=httpx2.MockTransport(self.respond)
        )
        return Arm(http=http, token=lambda: "token", pause=lambda _: None)

    def subscription(self, **keys: Any) -> Subscription:
        config = parse(STACK | keys)
        assert isinstance(config, AzureStackConfig)
        return Subscription(config=config, environment={}, arm=self.client)
