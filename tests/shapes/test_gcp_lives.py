"""Every example for Google Cloud is applied and destroyed on a local one, with nothing left."""

from __future__ import annotations

import pytest

from clickhouse_byoc.infra.config.stack import Cloud
from tests.shapes.gcp_life import live
from tests.shapes.shapes import Shape, shapes


@pytest.mark.parametrize("shape", shapes(Cloud.GCP), ids=lambda shape: shape.name)
def test_a_shape_is_applied_and_destroyed_and_leaves_nothing(shape: Shape) -> None:
    lived = live(shape)
    assert lived.changed_again == {}
    assert bool(lived.before.orphans) != shape.config.is_onboarding, "the scan sees what stands"
    assert lived.overlooked == ()
    assert lived.left.orphans == ()
    assert lived.before.unknown == lived.left.unknown == ()
