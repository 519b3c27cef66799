"""The provider's settings select a cluster and a user."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from clickhouse_byoc.local.plugins.kubernetes.client import Client
from clickhouse_byoc.local.plugins.kubernetes.kubeconfig import parse_kubeconfig
from clickhouse_byoc.local.plugins.provider import PluginError

DOCUMENT: dict[str, Any] = {
    "current-context": "here",
    "contexts": [
        {"name": "here", "context": {"cluster": "c", "user": "u", "namespace": "team"}},
        {"name": "there", "context": {"cluster": "d", "user": "u"}},
    ],
    "clusters": [
        {"name": "c", "cluster": {"server": "https://one:6443/"}},
        {"name": "d", "cluster": {"server": "https://two", "insecure-skip-tls-verify": True}},
    ],
    "users": [{"name": "u", "user": {"token": "abc"}}],
}


def test_content_or_path_names_cluster_user_and_namespace(tmp_path: Path) -> None:
    text = yaml.safe_dump(DOCUMENT)
    access = parse_kubeconfig(text)
    assert (access.server, access.namespace, access.user["token"]) == (
        "https://one:6443",
        "team",
        "abc",
    )
    file = tmp_path / "config"
    file.write_text(json.dumps(DOCUMENT))
    assert parse_kubeconfig(str(file)) == access
    other = parse_kubeconfig(text, context="there")
    assert (other.server, other.namespace) == ("https://two", "default")
    assert parse_kubeconfig(text, cluster="d").server == "https://two"


BAD = {
    "no such file": ("/nowhere/config", "no kubeconfig at /nowhere/config"),
    "no context": (json.dumps(DOCUMENT | {"current-context": ""}), "has no current context"),
    "missing context": (json.dumps(DOCUMENT | {"current-context": "x"}), "has no context 'x'"),
    "missing cluster": (json.dumps(DOCUMENT | {"clusters": []}), "has no cluster 'c'"),
    "not YAML": ("a: [\n", "not a valid YAML"),
    "old authentication": (
        json.dumps(DOCUMENT | {"users": [{"name": "u", "user": {"auth-provider": {"name": "x"}}}]}),
        "auth-provider",
    ),
    "missing certificate": (
        json.dumps(
            DOCUMENT | {"users": [{"name": "u", "user": {"client-certificate": "/nowhere"}}]}
        ),
        "client-certificate /nowhere: No such file",
    ),
}


@pytest.mark.parametrize(("given", "expected"), BAD.values(), ids=BAD.keys())
def test_unusable_kubeconfig_is_refused_with_the_reason(given: str, expected: str) -> None:
    with pytest.raises(PluginError, match=re.escape(expected)):
        Client(parse_kubeconfig(given))
