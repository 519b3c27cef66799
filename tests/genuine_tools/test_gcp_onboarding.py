"""Genuine gcloud and OpenTofu make of a new project what the onboarding stack makes of it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.gcp.access.listing import onboarding_template
from clickhouse_byoc.infra.gcp.google import Google
from clickhouse_byoc.infra.gcp.leftovers import KINDS, OF_CLUSTER, scan
from clickhouse_byoc.infra.gcp.preflight.customer_resources import check_own_keys, check_shared_vpc
from clickhouse_byoc.infra.gcp.preflight.project import check_services
from clickhouse_byoc.infra.gcp.scope import scope
from clickhouse_byoc.infra.preflight.account_check import Outcome
from clickhouse_byoc.local.gcp.call import Answer, Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.environment import environment
from clickhouse_byoc.local.gcp.errors import ApiError
from clickhouse_byoc.local.gcp.projects import number_of
from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT
from clickhouse_byoc.permissions.gcp.names import Scope
from tests.genuine_tools.gcloud import Shell, shell_with_gcloud
from tests.genuine_tools.gcp_onboarding import (
    BUCKET,
    KEY,
    KEY_PROJECT,
    Onboarded,
    assert_same,
    by_pulumi,
    new_project,
    onboarded,
    post,
)
from tests.genuine_tools.google_proxy import GoogleProxy, google_proxy
from tests.genuine_tools.opentofu import OpenTofu
from tests.genuine_tools.packages import provider_binary
from tests.infra.config.documents import Document
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.infra.gcp import layers_program
from tests.infra.gcp.onboarding import ONBOARDING
from tests.local.plugins.gcp.engine import Engine
from tests.shapes import gcp_account
from tests.shapes.gcp_life import ROOT, Session
from tests.shapes.shapes import shape

FORMER, OPERATOR = "user:former@operator.example", "group:on-call@operator.example"
PIPELINES = ONBOARDING["pipelines"] | {"stateBucket": BUCKET, "secretsKey": KEY}
ACCESS = {"operators": [FORMER, OPERATOR], "granted": "operate", "deploymentAccounts": "onboarding"}
"""One phase, to save time. tests/permissions/test_gcp_templates.py compares all of them."""
FIRST = ONBOARDING | {
    "project": DEFAULT_PROJECT,
    "access": ACCESS | {"readers": [OPERATOR]},
    "pipelines": PIPELINES,
}
CHANGED = FIRST | {
    "access": ACCESS
    | {"operators": [OPERATOR], "iamWrite": False, "keyWrite": False, "peering": True},
    "pipelines": PIPELINES | {"system": "gitlab"},
}
POOL = f"projects/{number_of(DEFAULT_PROJECT)}/locations/global/workloadIdentityPools/byoc-acme"
ACCOUNT = re.compile(r"serviceAccount:(acme-[\w-]+@[\w.-]+)")


@pytest.fixture(scope="module")
def first() -> Onboarded:
    return by_pulumi(FIRST)


@pytest.fixture(scope="module")
def changed() -> Onboarded:
    return by_pulumi(CHANGED)


@pytest.fixture(scope="module")
def shared_proxy(tmp_path_factory: pytest.TempPathFactory) -> Iterator[GoogleProxy]:
    with google_proxy(new_project(), tmp_path_factory.mktemp("proxy")) as proxy:
        yield proxy


@pytest.fixture
def proxy(shared_proxy: GoogleProxy) -> GoogleProxy:
    shared_proxy.cloud = new_project()
    return shared_proxy


@pytest.fixture(scope="module")
def shell(shared_proxy: GoogleProxy, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shell]:
    with shell_with_gcloud(shared_proxy, tmp_path_factory.mktemp("gcloud")) as shell:
        yield shell


def script(document: Document) -> str:
    return "\n".join(onboarding_template(parse(document), "gcloud")["commands"])


def delay_new_accounts(proxy: GoogleProxy, monkeypatch: pytest.MonkeyPatch) -> set[str]:
    """The first policy that names an account is refused, as Google may do for a minute."""
    known: set[str] = set()
    usual = proxy.cloud.answer

    def answer(request: Request) -> Answer:
        if new := set(ACCOUNT.findall(request.body.decode())) - known:
            known.update(new)
            error = ApiError(400, f"Service account {min(new)} does not exist.")
            return Answer(status=400, body=error.document("cloudresourcemanager"))
        return usual(request)

    monkeypatch.setattr(proxy.cloud, "answer", answer)
    return known


def test_gcloud(
    proxy: GoogleProxy,
    shell: Shell,
    first: Onboarded,
    changed: Onboarded,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    delayed = delay_new_accounts(proxy, monkeypatch)
    done = shell.check(script(FIRST))
    assert_same(onboarded(proxy.cloud), first)
    assert done.stderr.count("Trying again") == len(delayed) > 0
    assert done.stdout == f"ciIdentityProvider: {POOL}/providers/github\n"

    shell.check(script(CHANGED))
    with_unused_roles = replace(changed, roles=first.roles | changed.roles)
    assert_same(onboarded(proxy.cloud), with_unused_roles)

    again = shell.check(script(CHANGED))
    assert_same(onboarded(proxy.cloud), with_unused_roles)
    assert re.findall("Revoking.*|Trying again.*", again.stderr) == []

    pool = "workload-identity-pools"
    for command in (
        "roles delete byoc_acme_operate",
        f"{pool} providers delete gitlab --workload-identity-pool=byoc-acme --location=global",
        f"{pool} delete byoc-acme --location=global",
    ):
        shell.check(f"gcloud iam {command} --project={DEFAULT_PROJECT} --quiet")
    shell.check(script(CHANGED))
    assert_same(onboarded(proxy.cloud), with_unused_roles)


def test_opentofu(proxy: GoogleProxy, first: Onboarded, changed: Onboarded, tmp_path: Path) -> None:
    tofu = OpenTofu(provider_binary("gcp"), proxy.env, tmp_path)
    printed = tofu.apply(onboarding_template(parse(FIRST), "terraform"))
    assert_same(onboarded(proxy.cloud), first)
    assert f"ciIdentityProvider = {json.dumps(f'{POOL}/providers/github')}" in printed

    tofu.apply(onboarding_template(parse(CHANGED), "terraform"))
    assert_same(onboarded(proxy.cloud), changed)

    tofu.run("plan", "-detailed-exitcode")


def test_gcloud_leaves_an_account_with_another_purpose_alone(
    proxy: GoogleProxy, shell: Shell
) -> None:
    shell.check(
        f"gcloud services enable iam.googleapis.com --project={DEFAULT_PROJECT} &&"
        f" gcloud iam service-accounts create acme-operate --project={DEFAULT_PROJECT}"
    )
    done = shell.run(script(CHANGED))
    assert done.returncode != 0
    assert "exists with another purpose" in done.stderr
    assert [each for each in onboarded(proxy.cloud).grants if "acme-operate" in str(each)] == []


def as_owner(proxy: GoogleProxy) -> Google:
    return Google(Session(proxy.cloud), environment(ROOT, DEFAULT_PROJECT, "europe-west4"))


def test_the_remedies_of_preflight_fix_what_it_finds(proxy: GoogleProxy, shell: Shell) -> None:
    """The policies have conditions, and then gcloud asks for one."""
    vpc = {"name": "own", "subnetwork": "own", "podsRange": "p", "servicesRange": "s"}
    keys = {f"{purpose}Key": KEY for purpose in ("secrets", "buckets", "volumes")}
    account = f"acme-provision@{DEFAULT_PROJECT}.iam.gserviceaccount.com"
    config = parse(
        GOOD_GCP
        | {
            "project": DEFAULT_PROJECT,
            "network": {"vpc": vpc | {"hostProject": KEY_PROJECT}},
            "encryption": keys,
            "access": {"serviceAccount": account, "keyWrite": False},
        }
    )
    proxy.cloud.projects.enable(KEY_PROJECT, "compute.googleapis.com")
    host = f"compute/v1/projects/{KEY_PROJECT}"
    post(proxy.cloud, f"{host}/global/networks", {"name": "own", "autoCreateSubnetworks": False})
    network = f"projects/{KEY_PROJECT}/global/networks/own"
    subnetwork = {"name": "own", "network": network, "ipCidrRange": "10.0.0.0/22"}
    post(proxy.cloud, f"{host}/regions/{config.region}/subnetworks", subnetwork)
    condition = {"title": "A", "expression": "resource.name.startsWith('a')"}
    binding = {"role": "roles/cloudkms.viewer", "members": [FORMER], "condition": condition}
    for resource in (f"cloudresourcemanager/v1/projects/{KEY_PROJECT}", f"cloudkms/v1/{KEY}"):
        policy = {"version": 3, "bindings": [binding]}
        post(proxy.cloud, f"{resource}:setIamPolicy", {"policy": policy})

    for check, outcome in (
        (check_services, Outcome.PROBLEM),
        (check_shared_vpc, Outcome.UNKNOWN),  # a role that a policy lacks may be inherited
        (check_own_keys, Outcome.UNKNOWN),
    ):
        found = list(check(config, as_owner(proxy)))
        assert {each.outcome for each in found} == {outcome}
        for each in found:
            shell.check(each.remedy.split("`")[1])
        assert {each.outcome for each in check(config, as_owner(proxy))} == {Outcome.OK}


def test_the_commands_for_leftovers_remove_a_deployment(proxy: GoogleProxy, shell: Shell) -> None:
    document = gcp_account.brought(
        shape("gcp-private-link").document | {"project": DEFAULT_PROJECT}
    )
    config, cloud = parse(document), proxy.cloud
    gcp_account.open_projects(cloud, document)
    Engine(cloud).up(lambda: gcp_account.create(document), {})
    Engine(cloud).up(lambda: layers_program.create(config), {})
    add_what_gke_creates(cloud, scope(config))

    found = scan(config, as_owner(proxy), ()).orphans
    assert {each.kind for each in found} == {kind.name for kind in KINDS}
    for each in found:
        shell.check(f"{each.remove} --quiet")
    assert scan(config, as_owner(proxy), ()).is_clean


def add_what_gke_creates(cloud: Cloud, of: Scope) -> None:
    """A volume, an endpoint group, and the network of the load balancer that exists."""
    project = f"projects/{of.project}"
    zone, network = f"{project}/zones/{of.region}-a", f"{project}/global/networks/{of.prefix}"
    disk = {"name": "pvc-1", "labels": {OF_CLUSTER: of.cluster_name}}
    post(cloud, f"compute/v1/{zone}/disks", disk)
    post(cloud, f"compute/v1/{zone}/networkEndpointGroups", {"name": "k8s-1", "network": network})
    [balancer] = cloud.store.entries_of("compute.forwardingRules")
    balancer.document["network"] = network


def test_gcloud_marks_the_project_for_an_organization(proxy: GoogleProxy, shell: Shell) -> None:
    """Runs only the lines for the account that provisions, to save time."""
    document = FIRST | {"access": {"operators": [OPERATOR], "externalId": "of-acme"}}
    lines = onboarding_template(parse(document), "gcloud")["commands"]
    [last] = [index for index, line in enumerate(lines) if "of-acme" in line]
    shell.check("\n".join(lines[: last + 1]))
    [(name, account)] = [e for e in onboarded(proxy.cloud).accounts.items() if "provision" in e[0]]
    assert account == by_pulumi(document).accounts[name]
    assert account["description"] == "byoc-external-id=of-acme"
