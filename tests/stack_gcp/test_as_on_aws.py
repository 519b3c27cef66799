"""Tests of the stack on AWS that hold on Google Cloud as they are."""

from tests.stack.checkout import Checkout
from tests.stack.test_control_plane import *  # noqa: F403
from tests.stack.test_ingress import *  # noqa: F403
from tests.stack.test_node_upgrade import *  # noqa: F403
from tests.stack.test_services import *  # noqa: F403


def test_a_refresh_finds_nothing(stack: Checkout) -> None:
    stack.pulumi("refresh", "--yes", "--skip-preview", "--expect-no-changes").ok()
