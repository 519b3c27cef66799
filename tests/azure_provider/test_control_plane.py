"""The life of an infrastructure by API calls, from the template that OpenTofu applies."""

from __future__ import annotations

import json
import socket
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from starlette.testclient import TestClient

from clickhouse_byoc.local.azure.environment import SUBSCRIPTION, TENANT
from clickhouse_byoc.local.catalog import AZURERM
from clickhouse_byoc.operations.deployments.environment import PATH_PREFIX
from clickhouse_byoc.server.app import create_app
from clickhouse_byoc.server.control_plane import ControlPlane, open_control_plane
from clickhouse_byoc.server.database.upgrade import upgrade
from clickhouse_byoc.server.provisioning.workers import Workers
from clickhouse_byoc.server.settings import OperatorToken, Provisioning, RateLimit, Settings
from tests.azure_provider.deployment import azure_project
from tests.genuine_tools.opentofu import OpenTofu
from tests.infra.azure.onboarding import OPERATOR
from tests.local.azure.server import ADDRESS, RunningAzure, started_local_azure
from tests.programs import program
from tests.server.conftest import Api, found
from tests.server.identity.holders import result
from tests.server.provisioning.local_accounts import change_access, owners_stack
from tests.server.provisioning.shrunk_life import delete_after_restore, live_shrunk

WORKER = "tests.server.provisioning.layers_only_worker"
SITE = {"regionId": "westeurope", "accountId": SUBSCRIPTION, "tenantId": TENANT}
DEFAULTS = {"access": {"dataRemoval": True}, "encryption": {"keys": "platform"}}


def control_plane(azure: RunningAzure, folder: Path) -> ControlPlane:
    """Its only credential is the token file."""
    tools = azure_project(azure, folder / "tools")
    tools.env = azure.addresses.client("")
    unwanted = ("PATH", "ARM_CLIENT_ID", "ARM_TENANT_ID", "ARM_SUBSCRIPTION_ID")
    variables = {name: text for name, text in tools.environment().items() if name not in unwanted}
    variables[PATH_PREFIX] = f"{tools.folder / 'bin'}:{tools.cli.parent}"
    (folder / "environment.json").write_text(json.dumps(variables))
    (folder / "token").write_text(azure.assertion(**OPERATOR))
    settings = Settings(
        database=f"sqlite:///{folder}/server.db",
        data_folder=folder / "data",
        rate_limit=RateLimit(requests=10_000),
        provisioning=Provisioning(
            environment_file=folder / "environment.json",
            oidc=OperatorToken(**OPERATOR, token_file=folder / "token"),
            cloud_defaults={"azure": DEFAULTS},
        ),
    )
    plane = open_control_plane(settings)
    upgrade(plane.database)
    return replace(plane, workers=Workers(plane.database, settings, WORKER))


def apply_template(azure: RunningAzure, template: Any, folder: Path) -> str:
    """As the subscription's owner. Returns the client ID that it prints."""
    folder.mkdir()
    proxies = dict.fromkeys(("HTTP_PROXY", "HTTPS_PROXY"), azure.addresses.proxy_url)
    tofu = OpenTofu(Path(program(AZURERM.name)), azure.addresses.owner() | proxies, folder)
    tofu.apply(template)
    return str(tofu.output("service_principal_client_id"))


def test_only_the_organization_of_the_template_builds_in_the_subscription(tmp_path: Path) -> None:
    with started_local_azure(tmp_path) as azure, socket.socket() as no_cluster:
        no_cluster.bind((ADDRESS, 0))  # it never listens, and keeps others from the port
        azure.configure(aks_endpoint=f"https://{ADDRESS}:{no_cluster.getsockname()[1]}")
        plane = control_plane(azure, tmp_path)
        own, other = found(plane), found(plane, "Other")
        path = f"/v1/organizations/{own.organization_id}/byocInfrastructure"
        with TestClient(create_app(plane)) as client:
            client.auth = (own.key_id, own.key_secret)
            asked = client.post(f"{path}/onboardingTemplate", json=SITE | {"tool": "terraform"})
            client_id = apply_template(azure, result(asked), tmp_path / "owner")
            body = SITE | {"servicePrincipalClientId": client_id}

            refused = client.post(
                f"/v1/organizations/{other.organization_id}/byocInfrastructure",
                json=body,
                auth=(other.key_id, other.key_secret),
            )
            assert "created for this organization" in refused.json()["error"]

            one = f"{path}/{result(client.post(path, json=body))['id']}"
            api = Api(plane=plane, client=client, founded=own)
            grant = partial(change_access, owners_stack(api, SITE), owner=azure.addresses.owner())
            live_shrunk(api, one, grant, {"tags": {"team": "data"}})
            assert any("/managedClusters/" in each for each in azure.resources())

            delete_after_restore(api, one, grant)
            left = [each for each in azure.resources() if "/Microsoft.Storage/" in each]
            assert left == []
