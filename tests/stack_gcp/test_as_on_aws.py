"""Tests of the stack on AWS that hold on Google Cloud as they are."""

from tests.stack.test_control_plane import *  # noqa: F403
from tests.stack.test_engine_truth import (
    test_a_refresh_finds_nothing,
    test_a_second_up_changes_nothing,
)
from tests.stack.test_ingress import *  # noqa: F403
from tests.stack.test_node_upgrade import *  # noqa: F403
from tests.stack.test_services import *  # noqa: F403

__all__ = ["test_a_refresh_finds_nothing", "test_a_second_up_changes_nothing"]
