"""Fills in the project of the guide to the first deployment for the local cloud."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path

import yaml

from clickhouse_byoc.policies.rules.kubernetes_images import IMAGE_REGISTRY as REGISTRY_RULE
from tests.package.placeholders import FILLED
from tests.stack.checkout import REGION

HERE = {
    "eu-central-1": REGION,
    "198.51.100.0/24": "11.22.33.0/24",  # EKS refuses networks that are kept for documentation
}
"""What the local cloud has in place of a user's own region and network."""
LIGHTER = {
    "byoc:storage": {"removal": "disposable"},
    "byoc:platform": {"awaitWorkloads": False},  # the local cloud has no program for some images
    "byoc:monitoring": {"enabled": False},
}


def replaced(text: str, replacements: Mapping[str, str]) -> str:
    for old, new in replacements.items():
        text = text.replace(old, new)
    return text


def fill_in(file: Path) -> None:
    document = yaml.safe_load(replaced(replaced(file.read_text(), dict(FILLED)), HERE))
    document["config"] |= LIGHTER
    [warehouse] = document["config"]["byoc:warehouses"]
    warehouse |= {"keeper": {"replicas": 1}, "volumeGib": 10}
    warehouse["services"][0]["replicas"] = 2
    file.write_text(yaml.safe_dump(document, sort_keys=False))


def exempt_trial(file: Path, stack: str) -> None:
    """As docs/policy-settings.md says for disposable buckets."""
    file.write_text(file.read_text().replace('"stack": "trial"', f'"stack": "{stack}"'))


def approve_registry(file: Path, address: str) -> None:
    """ECR is approved by default, but not the registry in its place."""
    document = json.loads(file.read_text())
    registries = [*REGISTRY_RULE.parameters["registries"], f"{address}/"]
    document["rules"][REGISTRY_RULE.name] = {"parameters": {"registries": registries}}
    file.write_text(json.dumps(document))
