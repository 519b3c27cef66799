"""A cluster that is not known to enforce network policies gets no Keeper by default."""

from contextlib import nullcontext

import pytest

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.kubernetes import program
from clickhouse_byoc.infra.kubernetes.enforcement import DAEMON_SETS, enforcement_result
from clickhouse_byoc.infra.operation import OPERATION
from tests.infra.config.documents import changed
from tests.infra.config.kubernetes_documents import MINIMAL
from tests.infra.kubernetes.fake_cluster import agent, fake_api

NODES = "/api/v1/nodes"
RECORD = "/api/v1/namespaces/byoc-system/configmaps/verified"
CILIUM = "/api/v1/namespaces/kube-system/configmaps/cilium-config"
ACCEPTING = changed("cluster.acceptOpenKeeper", True, MINIMAL)


def running(*words, **more):
    return {DAEMON_SETS: [agent("kube-proxy"), agent(*words, **more)]}


def cilium(**settings):
    data = {key.replace("_", "-"): value for key, value in settings.items()}
    return running("cilium-agent") | {CILIUM: {"data": {"enable-policy": "default"} | data}}


def k3s(*arguments):
    return {NODES: [{"metadata": {"annotations": {"k3s.io/node-args": a}}} for a in arguments]}


def measured(result):
    return {RECORD: {"data": {"networkPoliciesEnforced": result}}}


ENFORCING = {
    "Calico": running("calico-node"),
    "Cilium": cilium(),
    "EKS with network policies": running("aws-eks-nodeagent", "--enable-network-policy=true"),
    "kube-router as a firewall": running("kube-router", "--run-firewall=true"),
    "k3s": k3s('["server"]', '["agent"]'),
    "an unknown plugin that was measured": running("other") | measured("true"),
}
OPEN = {
    "nothing": {},
    "Flannel": running("kube-flannel"),
    "Calico without a ready pod": running("calico-node", ready=0),
    "Calico that was measured": running("calico-node") | measured("false"),
    "Cilium without policies": cilium(enable_policy="never"),
    "Cilium that only audits": cilium(policy_audit_mode="true"),
    "Cilium with unknown settings": running("cilium-agent"),
    "EKS by default": running("aws-eks-nodeagent", "--enable-network-policy=false"),
    "kube-router as a router": running("kube-router", "--run-firewall=false"),
    "k3s without its controller": k3s('["server","--disable-network-policy"]'),
    "k3s with hidden servers": k3s('["agent"]'),
}


def outcome(objects, stack=MINIMAL):
    return enforcement_result(fake_api(objects), parse(stack).cluster).outcome


@pytest.mark.parametrize("objects", ENFORCING.values(), ids=ENFORCING.keys())
def test_a_cluster_that_enforces_them_passes(objects):
    assert outcome(objects) == "ok"


@pytest.mark.parametrize("objects", OPEN.values(), ids=OPEN.keys())
def test_any_other_is_a_problem_unless_the_key_accepts_it(objects):
    assert (outcome(objects), outcome(objects, ACCEPTING)) == ("problem", "warning")


def test_the_program_refuses_it_except_for_a_removal(monkeypatch):
    def inspect(objects, stack=MINIMAL):
        api = fake_api(objects | {"/api/v1/namespaces/kube-system": {"metadata": {"uid": "a"}}})
        monkeypatch.setattr(program, "open_api", lambda *_: nullcontext(api))
        return program.inspect_cluster(parse(stack), "a").identifier

    for name in ("read_secrets", "connection_for"):
        monkeypatch.setattr(program, name, lambda *_: None)
    with pytest.raises(InvalidRequestError, match="Keeper") as refused:
        inspect({})
    assert "acceptOpenKeeper" in refused.value.remedy
    assert inspect({}, ACCEPTING) == inspect(measured("true")) == "a"
    monkeypatch.setenv(OPERATION, "destroy")
    assert inspect({}) == "a"
