"""Two deployments that an operator creates, plans, changes and deletes, under onboardings that
OpenTofu and Pulumi made. `python -m tests.azure_provider.operated_lives` records the rights that
they use."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from clickhouse_byoc.components.kubernetes.names import API_GROUP
from clickhouse_byoc.infra.access.values import Level
from clickhouse_byoc.infra.azure import support
from clickhouse_byoc.infra.azure.access.listing import onboarding_template
from clickhouse_byoc.infra.azure.access.onboarding_settings import desired_access
from clickhouse_byoc.infra.azure.access.steps import access_steps
from clickhouse_byoc.infra.azure.ownership import claim_site
from clickhouse_byoc.infra.azure.scope import scope
from clickhouse_byoc.infra.azure.subscription import CLUSTERS
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.preflight.account_check import Outcome
from clickhouse_byoc.infra.site import Site
from clickhouse_byoc.local.azure.documents import is_within
from clickhouse_byoc.local.catalog import AZURERM
from clickhouse_byoc.operations.azure.traits import engine_variables, removal_identities
from clickhouse_byoc.operations.deployments.removal_identity import with_identities
from clickhouse_byoc.permissions.azure.rows import Reach
from clickhouse_byoc.permissions.phases import Phase
from tests.azure_provider.deployment import AzureStack, azure_stack
from tests.azure_provider.operated_stacks import LIVES, Life, create_owners_resources
from tests.genuine_tools.opentofu import OpenTofu
from tests.infra.azure.onboarding import LINKS, OPERATOR
from tests.infra.config.documents import Document, changed
from tests.local.azure.server import RunningAzure, started_local_azure
from tests.local.plugins.project import Project
from tests.permissions.azure_recording import Need, write_recording
from tests.programs import program


@dataclass(frozen=True, kw_only=True)
class Onboarded:
    client_ids: Mapping[str, str]
    expect_no_changes: Callable[[], object]
    """Asks the tool that made the onboarding."""


@dataclass(frozen=True, kw_only=True)
class Operated:
    life: Life
    onboarded: Onboarded
    stack: AzureStack

    def under(self, phase: str, document: Document) -> AzureStackConfig:
        document = document | {"access": {"clientIds": self.onboarded.client_ids, "phase": phase}}
        self.stack.configure(document)
        config = parse(document)
        assert isinstance(config, AzureStackConfig)
        return config

    def set_access(self, level: Level) -> None:
        owner = self.stack.azure.addresses.owner()
        for step in access_steps(parse(self.life.onboarding), level, owner):
            step.make()

    def principal(self, phase: str) -> str:
        found = (each.get("properties", {}) for each in self.stack.azure.resources().values())
        client = self.onboarded.client_ids[phase]
        return str(next(each["principalId"] for each in found if each.get("clientId") == client))

    def needs(self) -> set[Need]:
        """So far."""
        wanted = desired_access(parse(self.life.onboarding))
        phases = {self.principal(phase): phase for phase in self.onboarded.client_ids}

        def reach_of(scope: str) -> str:
            reaches = (r for r in Reach for each in wanted.targets(r) if is_within(scope, each))
            return str(next(reaches, "elsewhere"))

        return {
            Need(phases[e.principal], reach_of(e.scope), e.action, e.is_data_action, e.allowed)
            for e in self.stack.azure.journal()
            if e.principal in phases
            if e.allowed or API_GROUP not in e.action  # also asked of the other life's cluster
        }


def live_all(azure: RunningAzure, folder: Path) -> tuple[list[Operated], set[Need]]:
    """Side by side, because the provider mostly waits."""
    create_owners_resources(azure)
    with ThreadPoolExecutor() as pool:
        operated = list(pool.map(lambda life: prepare(azure, life, folder / life.name), LIVES))
        # The preflight reports what it may not read as unknown.
        before = {need for each in operated for need in each.needs() if need.allowed}
        azure.clear_journal()
        list(pool.map(live, operated))
    return operated, before.union(*(each.needs() for each in operated))


def prepare(azure: RunningAzure, life: Life, folder: Path) -> Operated:
    """Onboards, and checks the subscription as the control plane does."""
    folder.mkdir()
    onboarded = onboard(azure, life, folder)
    operated = Operated(life=life, onboarded=onboarded, stack=azure_stack(azure, folder / "stack"))
    environment = as_operator(azure, folder)
    operated.stack.log_in(environment)
    config = operated.under("provision", life.first)
    site = Site(
        name=config.name,
        region=config.region,
        account=config.subscription,
        tenant=config.tenant,
        issuer=OPERATOR["issuer"],
        organization=life.onboarding["access"]["externalId"],
        client_ids={"provision": onboarded.client_ids["provision"]},
    )
    assert claim_site(site, environment).client_ids == onboarded.client_ids
    checks = support.preflight(config, environment)
    problems = [r for check in checks for r in check.results if r.outcome is Outcome.PROBLEM]
    assert problems == [], problems
    return operated


def onboard(azure: RunningAzure, life: Life, folder: Path) -> Onboarded:
    if not life.by_template:
        stack = azure_stack(azure, folder / "onboarding", life.onboarding)
        stack.up()
        ids = stack.project.resources()["plugins-test"]["outputs"]["clientIds"]
        return Onboarded(client_ids=ids, expect_no_changes=stack.expect_no_changes)
    proxies = dict.fromkeys(("HTTP_PROXY", "HTTPS_PROXY"), azure.addresses.proxy_url)
    tofu = OpenTofu(Path(program(AZURERM.name)), azure.addresses.owner() | proxies, folder)
    tofu.apply(onboarding_template(parse(life.onboarding), "terraform"))
    plan = partial(tofu.run, "plan", "-detailed-exitcode")
    return Onboarded(client_ids=tofu.output("clientIds"), expect_no_changes=plan)


def live(operated: Operated) -> None:
    stack, document = operated.stack, operated.life.first
    stack.up()
    for phase in Phase:
        assert may_change_warehouses(stack.azure, operated.principal(phase))
    if "workspaces" in operated.life.onboarding["access"]:
        of = scope(parse(document))
        stack.azure.seed(of.resource_id(CLUSTERS, of.cluster_name), {"properties": LINKS})
    operated.set_access(Level.OPERATE)
    config = operated.under("read", document)
    assert_no_changes(stack.project.run("preview", "--refresh", "--run-program", "--json").check())
    operated.set_access(Level.ALL)
    for applying, changes in operated.life.changes:
        for path, value in changes.items():
            document = changed(path, value, document)
        config = operated.under(applying, document)
        stack.up()
    use_removal_identity(stack.project, operated.onboarded.client_ids)
    stack.destroy()
    left = support.leftovers(config, stack.project.env, ())
    assert not left.orphans, left


def use_removal_identity(project: Project, client_ids: Mapping[str, str]) -> None:
    """As `byoc destroy` does."""
    file, swaps = project.folder / "state.json", removal_identities({"clientIds": client_ids})
    project.run("stack", "export", "--show-secrets", f"--file={file}").check()
    state = json.loads(file.read_text())
    recorded = state["deployment"]
    recorded["resources"] = [with_identities(each, swaps) for each in recorded["resources"]]
    file.write_text(json.dumps(state))
    project.run("stack", "import", f"--file={file}").check()


def may_change_warehouses(azure: RunningAzure, principal: str) -> bool:
    """What the API server would ask for the layers inside the cluster."""
    asked = {"verb": "patch", "group": API_GROUP, "resource": "warehouses"}
    spec = {"extra": {"oid": [principal]}, "resourceAttributes": asked}
    return bool(azure.control("POST", "aks/access-review", {"spec": spec})["status"]["allowed"])


def as_operator(azure: RunningAzure, folder: Path) -> dict[str, str]:
    """With a token file and no client ID, which must come from the stack file."""
    file = folder / "token"
    file.write_text(azure.assertion(**OPERATOR))
    given = azure.addresses.federated("", "") | {"ARM_OIDC_TOKEN_FILE_PATH": str(file)}
    return {name: value for name, value in given.items() if value} | engine_variables(given)


def assert_no_changes(printed: str) -> None:
    """But for the provider, which signs in as another identity."""
    plan, _ = json.JSONDecoder().raw_decode(printed)
    changes = [
        (step["op"], step["urn"], step.get("diffReasons"))
        for step in plan["steps"]
        if step["op"] not in ("same", "refresh") and "pulumi:providers:" not in step["urn"]
    ]
    assert changes == [], changes


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, started_local_azure(Path(folder)) as azure:
        write_recording(live_all(azure, Path(folder))[1])


if __name__ == "__main__":
    main()
