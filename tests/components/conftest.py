"""Components run on the engine in memory."""

import pytest
from pulumi.runtime.proto.source_pb2 import StackTrace


@pytest.fixture(autouse=True)
def without_stack_traces(monkeypatch: pytest.MonkeyPatch) -> None:
    """The SDK sends one with each resource, which takes a fifth of a run. No test reads them."""
    monkeypatch.setattr("pulumi.runtime.resource._get_stack_trace", StackTrace)
