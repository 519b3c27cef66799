"""The genuine AWS provider deploys under the operator's roles, with IAM enforced.

Changes and the examples: `python -m tests.genuine_tools.aws_examples`.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.access_proof import record, scenario
from tests.genuine_tools.aws_life import ONBOARDING, ROLES, Life, onboarded
from tests.genuine_tools.aws_proxy import aws_proxy
from tests.genuine_tools.aws_template import rendered
from tests.local.aws.cloud import started_local_aws
from tests.local.aws.iam.control import control

pytestmark = pytest.mark.timeout(2400)


@pytest.fixture
def life(tmp_path: Path, pulumi_cli: Path) -> Iterator[Life]:
    """In an account whose owner has applied the Terraform template with OpenTofu."""
    with started_local_aws(tmp_path) as aws, aws_proxy(aws) as proxy:
        world = record.new_world(aws, tmp_path, pulumi_cli)
        template = rendered(ONBOARDING, tmp_path / "template", proxy, aws.user_key("owner"))
        assert template.run("apply", "-auto-approve") == []
        control(aws, "enforcement", "PUT", {"principals": [ROLES], "refuse": True})
        yield onboarded(world, proxy)
        assert proxy.strays == []


def test_a_deployment_is_created_read_and_destroyed_without_a_refused_call(life: Life) -> None:
    assert life.up(scenario.deployment(life.world.around)) == []
    assert life.drift() == []
    assert life.destroy() == []
