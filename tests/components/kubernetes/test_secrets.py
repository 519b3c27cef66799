"""Secrets are only where secrets belong."""

from dataclasses import replace

import pytest

from tests.components.kubernetes.baseline import (
    AUTH_KEY,
    MONITORING,
    SECRETS,
    WEBHOOK_URL,
    everything,
    found,
    monitoring,
)
from tests.components.kubernetes.resource_texts import texts_of
from tests.engine import strings


@pytest.mark.parametrize("secret", SECRETS)
def test_a_secret_is_in_one_secret_object_and_marked(secret):
    holders = [
        item for item in everything().resources if any(secret in text for text in texts_of(item))
    ]
    (holder,) = holders
    assert holder.type == "kubernetes:core/v1:Secret"
    assert any(path.startswith("data") for path in holder.secret_paths)


def test_programs_get_secrets_by_reference():
    router = found(everything(), "Deployment", "tailscale")
    (container,) = router["spec"]["template"]["spec"]["initContainers"]
    env = {entry["name"]: entry for entry in container["env"]}
    assert env["TS_AUTHKEY"]["valueFrom"]["secretKeyRef"] == {
        "name": "tailscale-auth",
        "key": "authkey",
    }
    assert AUTH_KEY not in set(strings(router))


def alertmanager_pod(webhook_url):
    alertmanager = replace(MONITORING.alertmanager, webhook_url=webhook_url)
    seen = monitoring(replace(MONITORING, alertmanager=alertmanager))
    return found(seen, "StatefulSet", "alertmanager")["spec"]["template"]


def test_a_changed_secret_makes_new_pods_without_showing():
    before, after = alertmanager_pod(WEBHOOK_URL), alertmanager_pod(f"{WEBHOOK_URL}-rotated")
    assert after != before
    assert before == found(everything(), "StatefulSet", "alertmanager")["spec"]["template"]
    assert [text for text in strings(after) if WEBHOOK_URL in text] == []


def test_only_secret_objects_have_secret_values():
    marked = [
        item.name
        for item in everything().resources
        if item.secret_paths and item.type != "kubernetes:core/v1:Secret"
    ]
    assert marked == []
