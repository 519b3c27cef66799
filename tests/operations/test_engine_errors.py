"""Errors of the engine lose the values that they quote."""

import pytest

from clickhouse_byoc.components.kubernetes.secrets import encode
from clickhouse_byoc.operations.deployments.deployment import error_summary
from clickhouse_byoc.operations.deployments.events import diagnostic_of
from clickhouse_byoc.operations.redaction import redact

URN = "urn:pulumi:acme::clickhouse-byoc::kubernetes:core/v1:Secret::alerts"
VIOLATION = (
    f"resource {URN} violates plan: properties changed: =-type,"
    " +-stringData[{map[a:{one\nline}]}], ++hunter2[{x}]}], =+data[{map[a:{b25l}]}]"
)


def test_a_plan_violation_keeps_only_names():
    diagnostic = diagnostic_of("error", VIOLATION, urn=None)
    text = "The update differs from the saved plan in: stringData, type."
    assert (diagnostic.resource.urn, diagnostic.message) == (URN, text)
    assert error_summary(Exception(f"stderr: error: {VIOLATION}")) == text


@pytest.mark.parametrize("secret", ["hunter2", "url: https://example.com/hook\n", "pässwörter"])
def test_text_in_base64_is_masked(secret):
    assert redact(f'"key":"{encode(secret)}"', {}) == '"key":"[secret]"'


def test_names_and_digests_are_not_taken_for_base64():
    text = (
        "AccessDenied: CustomResourceDefinition sha256:3f1c5a08d2b7 111111111111 /subscriptions/x"
    )
    assert redact(text, {}) == text
