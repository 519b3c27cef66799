"""Clients come in by the declared load balancers and reach the service they name."""

import json
import re
from dataclasses import replace
from datetime import timedelta

import pytest

from clickhouse_byoc.components.aws.cloud import aws_cloud
from clickhouse_byoc.components.aws.load_balancers import LoadBalancerController
from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.kubernetes.platform import (
    IngressArgs,
    LoadBalancerArgs,
    PlatformArgs,
    Route,
)
from clickhouse_byoc.components.kubernetes.platform.proxy_config import (
    DEREGISTRATION_DELAY,
    DRAIN_TIMEOUT,
    FixedRoute,
    ProxyConfig,
)
from clickhouse_byoc.contract.ingress import Table
from clickhouse_byoc.ingress.host_names import host_names_from
from tests.components.kubernetes.baseline import (
    DEPLOYMENT,
    INGRESS,
    PLATFORM,
    everything,
    found,
    objects,
    platform,
    pod_spec,
)
from tests.engine import run

LB = "service.beta.kubernetes.io/aws-load-balancer"


def balancers(args: PlatformArgs = PLATFORM) -> dict[str, dict]:
    return {
        one["metadata"]["name"]: one
        for one in objects(platform(args))
        if one["kind"] == "Service" and one["spec"].get("type") == "LoadBalancer"
    }


def with_ingress(**changes) -> PlatformArgs:
    return replace(PLATFORM, ingress=replace(INGRESS, **changes))


def made_by(controller: LoadBalancerController, **changes) -> PlatformArgs:
    deployment = replace(DEPLOYMENT, cloud=aws_cloud("acme", controller=controller))
    return replace(with_ingress(**changes), deployment=deployment)


def test_both_load_balancers():
    assert set(balancers()) == {"ingress-public", "ingress-private"}


def test_public_alone():
    assert set(balancers(with_ingress(private=None))) == {"ingress-public"}


def test_private_alone():
    assert set(balancers(with_ingress(public=None))) == {"ingress-private"}


def test_without_an_ingress_nothing_is_open():
    seen = platform(replace(PLATFORM, ingress=None, certificates=None, readers=None))
    assert not [one for one in objects(seen) if one["kind"] == "Service"]
    assert not [
        one
        for one in objects(seen)
        if one["metadata"].get("namespace") == "byoc-ingress"
        and one["kind"] not in ("NetworkPolicy", "Role", "RoleBinding")  # of time-limited access
    ]


def test_source_ranges_and_the_client_address_are_kept():
    for name, ranges in {
        "ingress-public": ["203.0.113.0/24"],
        "ingress-private": ["10.20.0.0/16", "10.30.0.0/16"],
    }.items():
        spec = balancers()[name]["spec"]
        assert spec["loadBalancerSourceRanges"] == ranges
        assert spec["externalTrafficPolicy"] == "Local"


def test_only_tls_ports_are_open():
    for service in balancers().values():
        assert [port["port"] for port in service["spec"]["ports"]] == [8443, 9440, 3306]


def test_nothing_listens_for_mysql_clients_unless_that_is_asked_for():
    text = json.dumps(
        [
            one
            for one in objects(platform(with_ingress(mysql=False)))
            if one["kind"] != "CustomResourceDefinition"
        ]
    )
    assert [
        word for word in ("3306", "9004", '"mysql"', "mysql.lua", "placeholder") if word in text
    ] == []


@pytest.mark.parametrize(
    ("controller", "name", "expected"),
    [
        ("cloud-provider", "ingress-public", {f"{LB}-type": "nlb"}),
        ("cloud-provider", "ingress-private", {f"{LB}-type": "nlb", f"{LB}-internal": "true"}),
        (
            "aws-load-balancer-controller",
            "ingress-public",
            {f"{LB}-type": "external", f"{LB}-scheme": "internet-facing"},
        ),
        (
            "aws-load-balancer-controller",
            "ingress-private",
            {f"{LB}-type": "external", f"{LB}-scheme": "internal"},
        ),
    ],
)
def test_whoever_makes_the_load_balancer_is_told_in_its_words(controller, name, expected):
    args = made_by(LoadBalancerController(controller))
    annotations = balancers(args)[name]["metadata"]["annotations"]
    assert expected.items() <= annotations.items()


@pytest.mark.parametrize("prefix", ["external-dns.alpha", "external-dns"])
def test_names_are_pointed_at_the_load_balancer_that_lists_them(prefix):
    public = replace(INGRESS.public, hosts=("a.example.com", "b.example.com"))
    made = balancers(with_ingress(public=public))
    annotation = f"{prefix}.kubernetes.io/hostname"
    annotations = {name: one["metadata"]["annotations"] for name, one in made.items()}
    assert annotations["ingress-public"][annotation] == "a.example.com,b.example.com"
    assert annotation not in annotations["ingress-private"]


def test_who_comes_through_an_endpoint_service_is_let_in_by_it_alone():
    private = replace(INGRESS.private, offered=True)
    controller = LoadBalancerController.AWS_LOAD_BALANCER_CONTROLLER
    annotation = f"{LB}-inbound-sg-rules-on-private-link-traffic"
    made = balancers(made_by(controller, private=private))
    assert made["ingress-private"]["metadata"]["annotations"][annotation] == "off"
    assert annotation not in made["ingress-public"]["metadata"]["annotations"]


def test_each_load_balancer_can_be_told_by_its_tags():
    for name, service in balancers().items():
        tags = service["metadata"]["annotations"][f"{LB}-additional-resource-tags"]
        assert f"clickhouse-byoc-exposure={name.removeprefix('ingress-')}" in tags.split(",")


def test_a_public_load_balancer_is_never_marked_internal():
    for controller in LoadBalancerController:
        annotations = balancers(made_by(controller))["ingress-public"]["metadata"]["annotations"]
        assert f"{LB}-internal" not in annotations
        assert annotations.get(f"{LB}-scheme") != "internal"


def test_load_balancers_carry_the_tag_that_permissions_depend_on():
    for service in balancers().values():
        tags = service["metadata"]["annotations"][f"{LB}-additional-resource-tags"]
        assert "clickhouse-byoc=true" in tags.split(",")


def ingress_containers() -> dict[str, dict]:
    spec = pod_spec(found(everything(), "Deployment", "ingress"))
    return {each["name"]: each for each in spec["containers"]}


def test_the_updater_knows_the_names_of_all_services_and_of_single_ones():
    patterns = ("{service}.db.example.com", "{service}-private.db.example.com")
    seen = platform(with_ingress(host_patterns=patterns))
    files = found(seen, "ConfigMap", "ingress-proxy")["data"]
    names = host_names_from(files["host-names.json"])
    assert names.patterns == patterns
    assert names.fixed == {"main.shop.example.com": "shop-main"}
    assert names.wildcards == ("*.db.example.com", "*.shop.example.com")


def test_the_configuration_does_not_grow_with_the_services():
    data = found(everything(), "ConfigMap", "ingress-proxy")["data"]
    assert {name for name, text in data.items() if not text} == {*Table, "certificates.list"}


def test_the_controller_tells_clients_the_first_name():
    args = with_ingress(host_patterns=("{service}.db.example.com", "{service}.other.example.com"))
    facts = found(platform(args), "ConfigMap", "deployment")["data"]
    assert facts["host_pattern"] == "{service}.db.example.com"
    route = Route(service="shop-main", namespace="clickhouse", hosts=("a.b",), shown_host="a.b")
    single = found(platform(with_ingress(routes=(route,))), "ConfigMap", "deployment")["data"]
    assert (single["host_pattern"], json.loads(single["service_hosts"])) == (
        "",
        {"clickhouse/shop-main": "a.b"},
    )


def test_only_the_updater_has_the_token_and_the_certificate():
    mounts = {
        name: {mount["name"] for mount in container["volumeMounts"]}
        for name, container in ingress_containers().items()
    }
    assert mounts == {
        "haproxy": {"config", "run", "translator"},
        "updater": {"config", "run", "certificate", "token", "translator"},
        "translator": {"translator"},
    }
    spec = pod_spec(found(everything(), "Deployment", "ingress"))
    assert spec["automountServiceAccountToken"] is False
    certificate = next(each for each in spec["volumes"] if each["name"] == "certificate")
    assert certificate["secret"] == {"secretName": "ingress-tls", "optional": True}


def test_running_queries_have_time_to_finish_before_the_pod_is_killed():
    grace_s = pod_spec(found(everything(), "Deployment", "ingress"))[
        "terminationGracePeriodSeconds"
    ]
    assert DEREGISTRATION_DELAY + DRAIN_TIMEOUT < timedelta(seconds=grace_s) < timedelta(minutes=15)


def test_the_load_balancer_keeps_connections_that_long_where_its_controller_can_be_asked():
    key = f"{LB}-target-group-attributes"
    for service in balancers(made_by(LoadBalancerController.CLOUD_PROVIDER)).values():
        assert key not in service["metadata"]["annotations"]
    for service in balancers(made_by(LoadBalancerController.AWS_LOAD_BALANCER_CONTROLLER)).values():
        asked = dict(pair.split("=") for pair in service["metadata"]["annotations"][key].split(","))
        assert asked["preserve_client_ip.enabled"] == "true"
        assert asked["target_health_state.unhealthy.connection_termination.enabled"] == "false"
        for name in (
            "deregistration_delay.timeout_seconds",
            "target_health_state.unhealthy.draining_interval_seconds",
        ):
            assert timedelta(seconds=int(asked[name])) >= DEREGISTRATION_DELAY + DRAIN_TIMEOUT


def test_no_two_sections_of_the_proxy_share_a_name():
    """HAProxy 3.2 warns of that, and later versions do not start."""
    route = FixedRoute(host="metrics.example.com", address="127.0.0.1", port=9100)
    config = ProxyConfig(metrics=route).render()
    names = re.findall(r"^(?:frontend|backend|listen) (\S+)", config, re.MULTILINE)
    assert len(names) == len(set(names))
    assert set(re.findall(r"_backend (\S+)", config)) <= set(names)


def test_destroy_waits_longer_than_the_pods_may_drain():
    deployments = everything().all("kubernetes:apps/v1:Deployment")
    [ingress] = [each for each in deployments if each.inputs["metadata"]["name"] == "ingress"]
    grace_s = pod_spec(ingress.inputs)["terminationGracePeriodSeconds"]
    assert int(ingress.timeouts["delete"].removesuffix("s")) > grace_s + 60


def test_changes_of_the_configuration_replace_the_pods():
    def digest(**changes) -> str:
        template = found(platform(with_ingress(**changes)), "Deployment", "ingress")["spec"][
            "template"
        ]
        return template["metadata"]["annotations"]["byoc.clickhouse.dev/config-hash"]

    assert digest(host_patterns=("{service}.a.b",)) != digest(host_patterns=("{service}.a.c",))


def test_the_certificate_is_for_every_name_below_the_domain():
    issuer = found(everything(), "ClusterIssuer", "byoc-acme")
    (solver,) = issuer["spec"]["acme"]["solvers"]
    assert solver["dns01"]["route53"] == {"region": "eu-west-1", "hostedZoneID": "Z123"}
    certificate = found(everything(), "Certificate", "ingress")
    assert certificate["spec"]["dnsNames"] == ["*.shop.example.com"]
    assert certificate["spec"]["secretName"] == INGRESS.tls_secret


def test_without_dns_no_certificate_is_asked_for():
    kinds = {one["kind"] for one in objects(platform(replace(PLATFORM, certificates=None)))}
    assert not {"ClusterIssuer", "Certificate"} & kinds


def test_an_ingress_without_a_load_balancer_is_refused():
    with pytest.raises(ConfigError, match="public or private"):
        IngressArgs()


def test_a_load_balancer_for_nobody_is_refused():
    with pytest.raises(ConfigError, match="source_ranges"):
        LoadBalancerArgs(source_ranges=())


def test_a_source_range_must_be_a_network():
    with pytest.raises(ConfigError, match=r"10\.0\.0\.0/33"):
        LoadBalancerArgs(source_ranges=("10.0.0.0/33",))


def test_a_certificate_without_an_ingress_is_refused():
    with pytest.raises(ConfigError, match="ingress"):
        replace(PLATFORM, ingress=None)


def test_host_names_are_the_outputs():
    from clickhouse_byoc.components.kubernetes.platform import Platform

    status = {"loadBalancer": {"ingress": [{"hostname": "lb.example.com"}]}}
    seen = run(
        lambda: Platform("platform", PLATFORM),
        outputs={"kubernetes:core/v1:Service": {"status": status}},
    )
    assert seen.component_outputs["platform"] == {
        "public_hostname": "lb.example.com",
        "private_hostname": "lb.example.com",
    }
