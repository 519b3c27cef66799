"""With the settings of a new project, bad pull requests are stopped on every cloud, while harmless
ones and the product's own stacks pass."""

import json
import runpy
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from clickhouse_byoc.components.kubernetes.release import VERSION
from clickhouse_byoc.infra.gcp.preflight.site import OWN_CLUSTER
from clickhouse_byoc.policies.catalog import all_rules
from clickhouse_byoc.policies.checking import check_stack
from clickhouse_byoc.policies.rule import Stack
from clickhouse_byoc.policies.settings import FILE, Level, Settings, find_file, load
from clickhouse_byoc.server.provisioning.policy_settings import write_policies
from clickhouse_byoc.server.provisioning.stack_file import deep_merge
from tests.engine import Run, run
from tests.infra.fixed import runs
from tests.infra.library import programs
from tests.infra.stack_program import as_stack, program
from tests.pipeline.clouds import REPOSITORY
from tests.policies.changes import azure
from tests.policies.changes.checks import check_change, names_on
from tests.policies.changes.project import CLOUDS, TODAY, new_settings, resources_of
from tests.policies.example_plans import KEY_IN_CLUSTER

ROOT = Path(__file__).parents[2]
FILES = {
    file.name.split(".")[1]: file
    for file in (*ROOT.glob("Pulumi.*.yaml"), *ROOT.glob("examples/Pulumi.*.yaml"))
} | {"kind": ROOT / "examples" / "kind" / "Pulumi.trial.yaml"}
LOOKUPS = programs.LOOKUPS | runs.LOOKUPS
OUTPUTS = runs.OUTPUTS | {"aws:route53/zone:Zone": {"zoneId": "Z0123456789ABC"}}
CONTAINER = (
    "/subscriptions/22222222-2222-4222-8222-222222222222/resourceGroups/state/providers"
    "/Microsoft.Storage/storageAccounts/acmestate/blobServices/default/containers/stacks"
)
ON_PURPOSE = {"aws-own-resources": {"aws-vpc-flow-logs"}}
"""This example of the library brings a VPC of its own, without flow logs."""


@pytest.mark.parametrize(
    ("cloud", "name"), [(cloud, name) for cloud in CLOUDS for name in names_on(cloud)]
)
def test_only_bad_changes_are_stopped(cloud: str, name: str) -> None:
    check_change(cloud, name)


def refused(seen: Run, name: str, settings: Settings | None = None) -> set[str]:
    stack = Stack(resources=tuple(resources_of(seen)))
    report = check_stack(
        all_rules(), stack, settings or new_settings(), stack_name=name, today=TODAY
    )
    return {each.rule for each in report.violations if each.level is Level.MANDATORY}


def planned(name: str, *, preview: bool, more: Mapping[str, Any] | None = None) -> Run:
    config = json.loads(json.dumps(yaml.safe_load(FILES[name].read_text())["config"], default=str))
    config = deep_merge(config, dict(more or {}))
    stack = as_stack({key.removeprefix("byoc:"): value for key, value in config.items()})
    if config.get("byoc:tailscale", {}).get("enabled"):
        routes = {"routes": ["10.96.0.0/16"]} if config.get("byoc:cloud") == "kubernetes" else {}
        stack["byoc:tailscale"] = json.dumps(json.loads(KEY_IN_CLUSTER["byoc:tailscale"]) | routes)
    return run(program, config=stack, stack=name, lookups=LOOKUPS, outputs=OUTPUTS, preview=preview)


@pytest.mark.parametrize("name", sorted(FILES))
def test_the_products_own_stacks_pass(name: str) -> None:
    seen = planned(name, preview=False)
    assert refused(seen, name) == set()
    if FILES[name].parent == ROOT:  # `make up` deploys with the checkout's own settings
        assert refused(seen, name, load(FILE, {rule.name: rule for rule in all_rules()})) == set()


@pytest.mark.parametrize("name", ["local", "local-gcp", "local-azure", "local-kubernetes"])
def test_the_local_stacks_pass_with_their_add_ons(name: str) -> None:
    monitoring = {"kubeStateMetrics": True, "longTerm": True, "logs": {"enabled": True}}
    more = {"byoc:monitoring": monitoring, "byoc:tailscale": {"enabled": True}}
    settings = load(FILE, {rule.name: rule for rule in all_rules()})
    assert refused(planned(name, preview=False, more=more), name, settings) == set()


@pytest.mark.parametrize("name", ["onboarding", "gcp-onboarding", "azure-onboarding"])
@pytest.mark.parametrize("preview", [True, False], ids=["preview", "update"])
def test_an_onboarding_with_pipelines_passes(name: str, preview: bool) -> None:
    state = {"stateContainer": CONTAINER} if "azure" in name else {"stateBucket": "acme-state"}
    more = {"byoc:pipelines": REPOSITORY | state}
    assert refused(planned(name, preview=preview, more=more), name) == set()


@pytest.mark.parametrize("name", ["operated", "gcp-operated", "azure-operated"])
def test_the_stacks_of_an_operator_pass_in_the_control_plane(name: str, tmp_path: Path) -> None:
    write_policies(tmp_path, {})
    settings = load(find_file(tmp_path), {rule.name: rule for rule in all_rules()})
    own = {"byoc:cluster": OWN_CLUSTER} if name == "gcp-operated" else {}
    assert refused(planned(name, preview=False, more=own), name, settings) == set()


@pytest.mark.parametrize("name", ["local", "local-gcp", "local-azure", "onboarding"])
def test_their_first_preview_passes(name: str) -> None:
    assert refused(planned(name, preview=True), name) == set()


@pytest.mark.parametrize(
    ("name", "registry"),
    [
        ("aws-minimal", "111111111111.dkr.ecr.us-east-1.amazonaws.com"),
        ("aws-own-resources", "111111111111.dkr.ecr.us-east-1.amazonaws.com"),
        ("gcp-two-deployments", "europe-docker.pkg.dev/acme-clickhouse"),
        ("azure-own-network", "clickhouse-byoc"),
    ],
)
def test_the_examples_of_the_library_pass(name: str, registry: str) -> None:
    values = {
        "account": "111111111111",
        "project": "acme-clickhouse",
        "subscription": azure.DEPLOYED["subscription"],
        "tenant": azure.TENANT,
        "adminCidr": "11.22.33.0/24",
        "controlImage": f"{registry}/control:{VERSION}",
    }
    seen = run(
        lambda: runpy.run_path(str(ROOT / "examples" / "library" / name / "__main__.py")),
        config={f"clickhouse-byoc:{key}": value for key, value in values.items()},
        lookups=LOOKUPS,
        outputs=OUTPUTS,
    )
    assert refused(seen, name) == ON_PURPOSE.get(name, set())
