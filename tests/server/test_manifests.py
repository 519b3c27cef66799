"""The example for Kubernetes, checked by a genuine API server."""

import re
from pathlib import Path

import pytest
import yaml
from lightkube import Client

from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.server.settings import Settings

FILE = Path(__file__).parents[2] / "examples" / "control-plane" / "kubernetes.yaml"
PLACES = {
    "Namespace": "api/v1/namespaces",
    "ServiceAccount": "api/v1/namespaces/default/serviceaccounts",
    "ConfigMap": "api/v1/namespaces/default/configmaps",
    "Service": "api/v1/namespaces/default/services",
    "Deployment": "apis/apps/v1/namespaces/default/deployments",
    "PodDisruptionBudget": "apis/policy/v1/namespaces/default/poddisruptionbudgets",
}
TEXT = re.sub(r"<[A-Z_]+>", "192.0.2.1", FILE.read_text())
DOCUMENTS = {each["kind"]: each for each in yaml.safe_load_all(TEXT)}


@pytest.mark.cluster
def test_the_api_server_accepts_every_object(kube_client: Client) -> None:
    http = Cluster(kube_client).http()
    for kind, document in DOCUMENTS.items():
        document["metadata"].pop("namespace", None)
        answer = http.post(
            f"/{PLACES[kind]}",
            params={"dryRun": "All", "fieldValidation": "Strict"},
            json=document,
        )
        assert answer.status_code == 201, answer.text


def test_the_settings_are_valid() -> None:
    text = DOCUMENTS["ConfigMap"]["data"]["server.yaml"]
    assert Settings.model_validate(yaml.safe_load(text)).is_https
