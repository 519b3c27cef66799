import json

from clickhouse_byoc.operations.deployments.deployment_state import SECRET_MARK, provider_kubeconfig

TEXT = "apiVersion: v1"
PROVIDER = {
    "type": "pulumi:providers:kubernetes",
    "urn": "urn:pulumi:acme::byoc::pulumi:providers:kubernetes::cluster",
}
SECRET = {SECRET_MARK: "1b47061264138c4ac30d75fd1eb44270", "plaintext": json.dumps(TEXT)}


def test_an_incomplete_deployment_has_the_kubeconfig_of_its_program() -> None:
    state = {"resources": [{**PROVIDER, "inputs": {"kubeconfig": SECRET}}]}
    assert provider_kubeconfig(state) == TEXT


def test_without_a_cluster_there_is_no_kubeconfig() -> None:
    assert provider_kubeconfig({"resources": [{**PROVIDER, "inputs": {}}]}) is None
    assert provider_kubeconfig({}) is None
