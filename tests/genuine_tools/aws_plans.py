"""The genuine provider validates and plans the resources of a stack, in this process.

The program runs on the in-memory engine, so values that a first preview does not know yet are
validated too.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, field

from clickhouse_byoc.infra.aws.program import onboard
from clickhouse_byoc.infra.config import AwsStackConfig
from clickhouse_byoc.local.plugins.provider import Call, InvalidInputsError, PluginError
from clickhouse_byoc.local.plugins.terraform.provider import BridgedAws
from tests import engine
from tests.access_proof.program import deploy
from tests.access_proof.scenario import Around
from tests.genuine_tools.aws_proxy import AwsProxy
from tests.genuine_tools.packages import provider_binary
from tests.local.aws.cloud import REGION, Key

LOOKUPS = {"aws:lb/getLoadBalancer:getLoadBalancer": {"arn": Around().balancer_arn}}


@dataclass(kw_only=True)
class Planner:
    provider: BridgedAws
    planned: set[str] = field(default_factory=set)

    def problems(self, config: AwsStackConfig) -> Iterator[str]:
        """Errors and warnings, for resources that no earlier stack had."""
        program = onboard if config.is_onboarding else deploy
        for each in engine.run(lambda: program(config), lookups=LOOKUPS).resources:
            key = json.dumps([each.type, each.inputs], sort_keys=True)
            if each.type.startswith("aws:") and key not in self.planned:
                self.planned.add(key)
                yield from (f"{each.type} {each.name}: {text}" for text in self.plan(each))

    def plan(self, wanted: engine.Registered) -> list[str]:
        found: list[str] = []
        call = Call(urn=wanted.urn, type=wanted.type, name=wanted.name, warn=found.append)
        resource = self.provider.resource(wanted.type)
        try:
            resource.plan(call, resource.check(call, dict(wanted.inputs), None), None)
        except (InvalidInputsError, PluginError) as error:
            found.append(str(error))
        return found


def planner(proxy: AwsProxy, key: Key) -> Planner:
    provider = BridgedAws(provider_binary("aws"), proxy.env)
    provider.configure({"region": REGION, "accessKey": key.id, "secretKey": key.secret})
    return Planner(provider=provider)
