"""Runs the program of any cloud in memory for a configuration."""

import gc
from unittest.mock import patch

import pulumi

from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config import AnyConfig
from clickhouse_byoc.infra.deploying import deploy
from tests import engine_azure_outputs, engine_gcp_outputs
from tests.engine import Run, run
from tests.shapes import plan

ADDRESS = "10.0.0.9"
RULES = {"rules": [{"ipAddress": ADDRESS, "selfLink": "https://google/forwardingRules/private"}]}
LOOKUPS = {
    **engine_gcp_outputs.LOOKUPS,
    **engine_azure_outputs.LOOKUPS,
    **plan.LOOKUPS,
    "gcp:compute/getForwardingRules:getForwardingRules": RULES,
    "aws:eks/getNodeGroup:getNodeGroup": {"scalingConfigs": [{"desiredSize": 1}]},
    "aws:iam/getPolicy:getPolicy": {"tags": {}},  # no boundary of a deployment
}
OUTPUTS = {
    "kubernetes:core/v1:Service": {"status": {"loadBalancer": {"ingress": [{"ip": ADDRESS}]}}}
}


def deployed(config: AnyConfig, before: Run | None = None, *, preview: bool = False) -> Run:
    create = support_of(config.cloud).onboard if config.is_onboarding else deploy
    gc.disable()  # collections and debug lines take half of a run's time
    try:
        with patch.object(pulumi.log, "debug", lambda *_, **__: None):
            state = before.state if before else ()
            return run(
                lambda: create(config),
                lookups=LOOKUPS,
                outputs=OUTPUTS,
                state=state,
                preview=preview,
            )
    finally:
        gc.enable()
        gc.collect(0)
