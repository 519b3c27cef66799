"""The cloud keeps warehouses apart here as on AWS."""

from tests.stack.test_separation import *  # noqa: F403
