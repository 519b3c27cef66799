"""What IAM lets the operator's accounts and the nodes do, on a local Google Cloud."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from google.oauth2.credentials import Credentials

from clickhouse_byoc.cli.gcp.kube_token import access_token
from clickhouse_byoc.clouds.gcp import identity
from clickhouse_byoc.infra.gcp.google import SCOPES
from clickhouse_byoc.infra.gcp.scope import cluster_admins, features, reader
from clickhouse_byoc.local.gcp.access.evaluation import Need, is_allowed
from clickhouse_byoc.local.gcp.access.identity import OWNER, new_token
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.container.access_review import access_review
from clickhouse_byoc.local.gcp.container.token_review import token_review
from clickhouse_byoc.local.gcp.settings import Settings
from clickhouse_byoc.permissions.gcp.deployment import Needs
from tests.infra.config.documents import changed
from tests.infra.config.gcp_documents import GOOD_GCP
from tests.infra.gcp.layers_program import create
from tests.local.gcp.stand_ins import api
from tests.local.plugins.gcp.engine import Engine
from tests.shapes.gcp_life import config_of, prepare

DOMAIN = "acme-clickhouse.iam.gserviceaccount.com"
PROVISION = f"acme-provision@{DOMAIN}"
IMAGE = "europe-west4-docker.pkg.dev/acme-clickhouse/byoc/control-gcp:1.0"
DOCUMENT = GOOD_GCP | {
    "access": {"serviceAccount": PROVISION},
    "platform": {"images": {"control": IMAGE}},
}
RBAC = "rbac.authorization.k8s.io"


@pytest.fixture(scope="module")
def cloud() -> Cloud:
    made = Cloud(Settings(project="acme-clickhouse"))
    prepare(made, DOCUMENT | {"access": {"serviceAccount": PROVISION, "readers": [OWNER]}})
    Engine(made).up(lambda: create(config_of(DOCUMENT)), {})
    return made


@pytest.fixture(autouse=True)
def logged_in(cloud: Cloud, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    with api(cloud) as url:
        monkeypatch.setenv(
            "CLOUDSDK_API_ENDPOINT_OVERRIDES_IAMCREDENTIALS", f"{url}/iamcredentials"
        )
        monkeypatch.setenv("GOOGLE_OAUTH_ACCESS_TOKEN", "local")
        yield


def user_of(cloud: Cloud, token: str) -> Any:
    status = token_review(cloud.store, {"spec": {"token": token}})["status"]
    assert status["authenticated"], status
    return status["user"]


def iam_allows(cloud: Cloud, user: Any, verb: str, resource: str, group: str = "") -> bool:
    asked = {"verb": verb, "group": group, "resource": resource}
    spec = {"user": user["username"], "extra": user["extra"], "resourceAttributes": asked}
    return bool(access_review(cloud.store, {"spec": spec})["status"]["allowed"])


def test_the_cluster_knows_the_operator_by_the_name_in_its_role_binding(cloud: Cloud) -> None:
    user = user_of(cloud, access_token(PROVISION))
    assert user["username"] in cluster_admins(config_of(DOCUMENT))
    assert user["groups"] == []


def test_a_token_without_the_scope_for_addresses_has_only_a_number(cloud: Cloud) -> None:
    token = new_token(f"serviceAccount:{PROVISION}", float("inf"), SCOPES)
    assert user_of(cloud, token)["username"].isdigit()


def test_a_pipeline_is_known_by_name_with_its_own_credentials(
    cloud: Cloud, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fake_default(scopes: list[str]) -> tuple[Credentials, None]:
        return Credentials(new_token(f"serviceAccount:{PROVISION}", float("inf"), scopes)), None

    monkeypatch.delenv("GOOGLE_OAUTH_ACCESS_TOKEN")
    monkeypatch.setattr("google.auth.default", fake_default)
    monkeypatch.setattr(identity, "own_credentials", identity.own_credentials.__wrapped__)
    assert user_of(cloud, access_token(None))["username"] == PROVISION


def test_iam_lets_the_operator_create_its_role_binding_and_nothing_else(cloud: Cloud) -> None:
    user = user_of(cloud, access_token(PROVISION))
    for verb in ("get", "create", "patch"):
        assert iam_allows(cloud, user, verb, "clusterrolebindings", RBAC)
    assert iam_allows(cloud, user, "bind", "clusterroles", RBAC)
    assert not iam_allows(cloud, user, "create", "namespaces")
    assert not iam_allows(cloud, user, "get", "services", "byoc.clickhouse.dev")


def test_the_account_that_reads_can_connect_and_change_nothing(cloud: Cloud) -> None:
    account = reader(config_of(DOCUMENT))
    user = user_of(cloud, access_token(account))
    assert (user["username"], user["groups"]) == (account, [])
    assert not iam_allows(cloud, user, "create", "clusterrolebindings", RBAC)


def test_nodes_can_pull_but_not_push_images_of_the_project(cloud: Cloud) -> None:
    place = "artifactregistry/projects/acme-clickhouse/locations/europe-west4/repositories/byoc"
    for verb, expected in (("download", True), ("upload", False)):
        need = Need(permission=f"artifactregistry.repositories.{verb}Artifacts", resource=place)
        assert is_allowed(cloud.store, f"serviceAccount:acme-node@{DOMAIN}", need) == expected


@pytest.mark.parametrize(
    ("image", "needed"),
    [
        ("eu.gcr.io/acme-clickhouse/control-gcp:1.0", True),
        (IMAGE.replace("acme-clickhouse", "acme-images"), False),
        ("registry.example.com/acme-clickhouse/control-gcp:1.0", False),
    ],
)
def test_nodes_get_that_role_only_for_images_of_the_project(image: str, needed: bool) -> None:
    config = config_of(changed("platform.images", {"control": image}, DOCUMENT))
    assert (Needs.REGISTRY in features(config)) == needed
