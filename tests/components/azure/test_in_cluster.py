"""What the layers in the cluster get from Azure."""

from typing import Any

from clickhouse_byoc.contract.separation import pool_accounts
from tests.components.azure.deployments import whole

CLIENT_ID = "azure.workload.identity/client-id"
SERVICE = "service.beta.kubernetes.io/azure-"


def objects(kind: str) -> dict[str, dict[str, Any]]:
    found = (each.inputs for each in whole().resources if each.inputs.get("kind") == kind)
    return {each["metadata"]["name"]: each for each in found}


def test_each_account_names_its_own_identity() -> None:
    named = {
        name: client_id
        for name, account in objects("ServiceAccount").items()
        if (client_id := account["metadata"].get("annotations", {}).get(CLIENT_ID))
    }
    assert named == {
        "clickhouse-server": "client-of-azure-peered-server",
        "warehouse-payments": "client-of-azure-peered-server-payments",
        **{each: f"client-of-azure-peered-server-{each}" for each in pool_accounts(3)},
        "clickhouse-collector": "client-of-azure-peered-collector",
        "controller": "client-of-azure-peered-controller",
        "prometheus": "client-of-azure-peered-metrics",
        "state-exporter": "66666666-6666-4666-8666-666666666666",
    }


def test_roles_credentials_and_peerings_outlive_the_objects_in_the_cluster() -> None:
    seen = whole()
    before = seen.one("pulumi:providers:kubernetes").depends_on
    for_pods = {
        each.urn
        for each in seen.resources
        if each.custom and each.parent_name.startswith(("identity-", "cluster", "peering-"))
    }
    assert for_pods
    assert for_pods <= before


def test_cert_manager_has_the_identity_that_the_issuer_names() -> None:
    values = whole().one("kubernetes:helm.sh/v3:Release").inputs["values"]
    (issuer,) = objects("ClusterIssuer").values()
    solver = issuer["spec"]["acme"]["solvers"][0]["dns01"]["azureDNS"]
    assert values["podLabels"] == {"azure.workload.identity/use": "true"}
    assert values["serviceAccount"]["annotations"][CLIENT_ID] == "client-of-azure-peered-dns"
    assert solver["managedIdentity"] == {"clientID": "client-of-azure-peered-dns"}
    assert (solver["resourceGroupName"], solver["hostedZoneName"]) == ("dns", "example.com")


def test_the_private_load_balancer_has_the_address_of_the_records_and_admits_private_link() -> None:
    service = objects("Service")["ingress-private"]
    annotations = service["metadata"]["annotations"]
    record = whole().all("azure:dns/aRecord:ARecord")[0]
    assert [annotations[f"{SERVICE}load-balancer-ipv4"]] == record.inputs["records"]
    subnet = whole().named("network-private-link").inputs
    assert annotations[f"{SERVICE}pls-ip-configuration-subnet"] == subnet["name"]
    assert subnet["privateLinkServiceNetworkPoliciesEnabled"] is False
    assert set(subnet["addressPrefixes"]) < set(service["spec"]["loadBalancerSourceRanges"])


def test_policies_reach_what_cilium_matches_by_no_address() -> None:
    """The kubelets. The API server has a subnet of its own."""
    policies = objects("NetworkPolicy")
    rules = policies["prometheus"]["spec"]["egress"]
    assert {"ports": [{"port": 10250, "protocol": "TCP"}]} in rules
    assert any({"ipBlock": {"cidr": "10.82.4.0/28"}} in rule.get("to", ()) for rule in rules)


def test_volumes_are_encrypted_with_the_key_of_the_deployment() -> None:
    for storage_class in objects("StorageClass").values():
        assert storage_class["parameters"]["diskEncryptionSetID"].endswith("/azure-peered-disks")


def test_faster_volumes_have_the_iops_that_their_throughput_needs() -> None:
    parameters = [each["parameters"] for each in objects("StorageClass").values()]
    found = {(each.get("DiskMBpsReadWrite"), each.get("DiskIOPSReadWrite")) for each in parameters}
    assert found == {(None, None), ("250", "3000"), ("500", "4000"), ("1000", "8000")}
