"""What the plugin for Google Cloud refuses in a preview, and its settings."""

from __future__ import annotations

import re
from typing import Any

import pytest

from clickhouse_byoc.local.gcp.environment import environment
from clickhouse_byoc.local.plugins.gcp.config import CONFIG_KEYS, SERVICES, read_config
from clickhouse_byoc.local.plugins.gcp.provider import GcpProvider
from clickhouse_byoc.local.plugins.provider import Call, InvalidInputsError
from clickhouse_byoc.local.plugins.sdk import provider_settings
from tests.local.gcp.clients import PROJECT, client, new_cloud
from tests.local.plugins.gcp.engine import Engine, InProcessApi

SUBNETWORK = "gcp:compute/subnetwork:Subnetwork"
CLUSTER = "gcp:container/cluster:Cluster"

REFUSED: dict[str, tuple[str, dict[str, Any], str]] = {
    "a missing property": (SUBNETWORK, {}, "network: is required but missing"),
    "a property that is none": (CLUSTER, {"zones": []}, "does not support the property 'zones'"),
    "a field that is none": (
        CLUSTER,
        {"databaseEncryption": {"state": "DECRYPTED", "key": "k"}},
        "databaseEncryption.key",
    ),
    "a value that is none": (
        SUBNETWORK,
        {"network": "n", "logConfig": {"metadata": "ALL"}},
        "logConfig.metadata: must be one of EXCLUDE_ALL_METADATA",
    ),
    "an output": (CLUSTER, {"endpoint": "e"}, "endpoint: is an output and cannot be set"),
}


@pytest.mark.parametrize(("type_", "inputs", "reason"), REFUSED.values(), ids=REFUSED.keys())
def test_wrong_inputs(type_: str, inputs: dict[str, Any], reason: str) -> None:
    resource = GcpProvider().resource(type_)
    with pytest.raises(InvalidInputsError, match=re.escape(reason)):
        resource.check(Call(urn="u", type=type_, name="it"), inputs, None)


def test_settings_are_those_of_the_genuine_provider() -> None:
    assert CONFIG_KEYS.keys() <= provider_settings("gcp").keys()


def test_endpoints_come_from_the_configuration_or_the_environment() -> None:
    variables = environment("http://127.0.0.1:5001", "project", "europe-west4")
    config = read_config({"containerCustomEndpoint": "http://127.0.0.2/v1"}, variables)
    assert config.endpoints["container"] == "http://127.0.0.2/v1/"
    assert config.endpoints["cloudkms"] == "http://127.0.0.1:5001/cloudkms/v1/"
    assert (config.project, config.region) == ("project", "europe-west4")
    assert read_config({}, {}).endpoints == {name: url for name, (_, url) in SERVICES.items()}


def test_an_impersonated_account_makes_the_calls() -> None:
    cloud = new_cloud()
    accounts = client(cloud, "iam").projects().serviceAccounts()
    made = accounts.create(name=f"projects/{PROJECT}", body={"accountId": "provisioner"}).execute()
    variables = environment("http://local.invalid", PROJECT, "europe-west4")
    config = read_config({"impersonateServiceAccount": made["email"]}, variables)
    InProcessApi(config, cloud).request("GET", "compute", f"projects/{PROJECT}/global/networks")
    assert cloud.gate.trace[-1].caller == f"serviceAccount:{made['email']}"


def test_functions() -> None:
    engine = Engine(new_cloud())

    def call(module: str, name: str, **args: str) -> dict[str, Any]:
        return engine.provider.invoke(f"gcp:{module}/{name}:{name}", args)

    assert call("organizations", "getProject")["projectId"] == PROJECT
    assert call("organizations", "getClientConfig")["region"] == "europe-west4"
    assert call("compute", "getZones", region="us-east1")["names"] == [
        *("us-east1-b", "us-east1-c", "us-east1-d")
    ]
    versions = call("container", "getEngineVersions", versionPrefix="1.35.")
    assert versions["latestMasterVersion"].startswith("1.35.")
    with pytest.raises(InvalidInputsError):
        call("compute", "getZones", zone="a")
