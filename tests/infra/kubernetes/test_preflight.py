"""Preflight finds each thing that an existing cluster or its buckets lack."""

import base64
import threading
from contextlib import nullcontext
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import httpx2
import pytest
from moto.server import ThreadedMotoServer

from clickhouse_byoc.clouds.kubernetes.bucket_access import BucketAccess
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.kubernetes import preflight
from clickhouse_byoc.infra.kubernetes.api import Api
from clickhouse_byoc.infra.kubernetes.buckets import bucket_results
from clickhouse_byoc.infra.kubernetes.enforcement import DAEMON_SETS
from clickhouse_byoc.infra.kubernetes.limits import CLASSES
from clickhouse_byoc.infra.kubernetes.network_checks import API_ENDPOINTS
from clickhouse_byoc.infra.kubernetes.owner_secrets import read_secrets
from clickhouse_byoc.infra.kubernetes.preflight import CHECKS, Checker, run_checks, run_step
from clickhouse_byoc.infra.kubernetes.role_checks import AGENT, DISCOVERY, ROLE, SUBJECTS, WEBHOOKS
from tests.guides import section
from tests.infra.config.documents import changed, without
from tests.infra.config.kubernetes_documents import MAIN, MINIMAL
from tests.infra.kubernetes.fake_cluster import agent, fake_api

NODES, KEYS = "/api/v1/nodes", "/api/v1/namespaces/default/secrets/keys"
DNS_PODS = "/api/v1/namespaces/kube-system/pods?k8s-app=kube-dns"
STACK = MINIMAL | {"warehouses": [MAIN]}
OURS = {"app.kubernetes.io/part-of": "clickhouse-byoc"}


def node(number, cpu="8", memory="32Gi", **spec):
    return {
        "metadata": {"name": f"n{number}", "labels": {"topology.kubernetes.io/zone": f"z{number}"}},
        "spec": spec,
        "status": {
            "allocatable": {"cpu": cpu, "memory": memory},
            "addresses": [{"type": "InternalIP", "address": f"10.0.0.{number}"}],
            "images": [{"names": ["docker.io/clickhouse-byoc/control:9.0.0"]}],
        },
    }


def secret(**texts):
    return {"data": {key: base64.b64encode(text.encode()).decode() for key, text in texts.items()}}


def api_server(address, port=6443):
    return {"endpoints": [{"addresses": [address]}], "ports": [{"port": port}]}


def busy_pod(number):
    container = {"resources": {"requests": {"cpu": "1", "memory": "30G"}}}
    spec = {"nodeName": f"n{number}", "containers": [container]}
    return {"metadata": {"namespace": "shop"}, "spec": spec}


FAST = {
    "metadata": {"name": "fast"},
    "provisioner": "csi.example.com",
    "allowVolumeExpansion": True,
    "volumeBindingMode": "WaitForFirstConsumer",
}
HEALTHY = {
    "/version": {"gitVersion": "v1.35.2+k3s1"},
    NODES: [node(1), node(2), node(3)],
    CLASSES: [FAST],
    API_ENDPOINTS: api_server("10.0.0.1"),
    DAEMON_SETS: [agent("calico-node")],
    DNS_PODS: [{"metadata": {"name": "coredns"}}],
}


def findings(objects, stack=STACK, denied=(), steps=None):
    checker = Checker(api=fake_api(HEALTHY | objects, denied), config=parse(stack), environment={})
    steps = steps or [s for _, _, s in CHECKS if s not in (Checker.buckets, Checker.images)]
    results = (each for step in steps for each in run_step(checker, step))
    return [
        f"{each.outcome}: {each.found} {each.remedy}" for each in results if each.outcome != "ok"
    ]


def test_a_healthy_cluster_has_no_findings():
    ours = {"metadata": {"labels": OURS | {"app.kubernetes.io/instance": "acme"}}}
    assert findings({}) == findings({"/api/v1/namespaces/clickhouse": ours}) == []


@pytest.mark.parametrize(
    ("objects", "outcome", "words"),
    [
        ({"/version": {"gitVersion": "v1.29.9"}}, "problem", "1.33 or newer"),
        ({CLASSES: [FAST | {"metadata": {"name": "gp3"}}]}, "problem", "one of: gp3"),
        ({CLASSES: [FAST | {"reclaimPolicy": "Retain"}]}, "warning", "keeps the volumes"),
        ({CLASSES: [FAST | {"volumeBindingMode": "Immediate"}]}, "warning", "in one zone"),
        ({"/api/v1/namespaces/clickhouse": {"metadata": {}}}, "problem", "namespaces/clickhouse"),
        (
            {
                "/api/v1/namespaces/byoc-system": {
                    "metadata": {"labels": OURS | {"app.kubernetes.io/instance": "old"}}
                }
            },
            "problem",
            "the deployment old",
        ),
        ({NODES: [node(n, "4", "15Gi") for n in (1, 2, 3)]}, "warning", "A resize"),
        ({NODES: [node(n, "1900m", "7Gi") for n in (1, 2, 3)]}, "problem", "byoc:trial"),
        ({"/api/v1/pods": [busy_pod(n) for n in (1, 2, 3)]}, "problem", "no room"),
        ({API_ENDPOINTS: api_server("203.0.113.7")}, "problem", "203.0.113.7"),
        ({API_ENDPOINTS: api_server("10.0.0.1", 8443)}, "problem", "apiServerPort to 8443"),
        ({DAEMON_SETS: [agent("kube-flannel")]}, "problem", "acceptOpenKeeper"),
        ({DNS_PODS: []}, "problem", "dnsCidrs"),
        (
            {"/api/v1/namespaces/default/services/kubernetes": {"spec": {"clusterIP": "fd00::1"}}},
            "problem",
            "only on IPv4",
        ),
    ],
)
def test_each_fault_is_one_finding(objects, outcome, words):
    [finding] = findings(objects)
    assert finding.startswith(outcome)
    assert words in finding


@pytest.mark.parametrize(
    ("arguments", "more", "words"),
    [
        ('["server"]', {"publicSourceRanges": ["52.0.0.0/24"]}, ["would stay pending"]),
        ('["server"]', {}, ["also public ones"]),
        ('["server"]', {"publicSourceRanges": ["52.0.0.0/24"], "private": False}, []),
        ('["server","--disable","servicelb"]', {}, []),
    ],
)
def test_the_load_balancer_of_k3s_has_limits(arguments, more, words):
    nodes = [node(n) for n in (1, 2, 3)]
    nodes[0]["metadata"]["annotations"] = {"k3s.io/node-args": arguments}
    endpoints = {"domain": "ch.example.com", "tlsSecret": "tls"} | more
    found = findings({NODES: nodes}, STACK | {"endpoints": endpoints})
    assert all(word in each for word, each in zip(words, found, strict=True))


def test_missing_rights_are_named():
    [finding] = findings({}, denied=("escalate",))
    assert "You may not escalate roles, escalate clusterroles" in finding


def test_cilium_must_match_the_nodes_of_the_api_server():
    path = "/api/v1/namespaces/kube-system/configmaps/cilium-config"
    stack = changed("cluster.podCidr", "10.244.0.0/16", STACK)
    [finding] = findings({path: {"data": {}}}, stack)
    assert "policyCIDRMatchMode" in finding
    assert findings({path: {"data": {"policy-cidr-match-mode": "nodes"}}}, stack) == []


def test_only_nodes_that_accept_the_pods_count():
    taint = {"key": "dedicated", "value": "data", "effect": "NoSchedule"}
    tainted = {NODES: [node(n, taints=[taint]) for n in (1, 2, 3)]}
    assert "No node accepts the pods" in findings(tainted)[-1]
    chosen = {"tolerations": [{"key": "dedicated", "value": "data"}]}
    cluster = STACK["cluster"] | {"workloadNodes": chosen, "systemNodes": chosen}
    assert findings(tainted, STACK | {"cluster": cluster}) == []


def test_a_trial_and_its_resize_fit_one_small_node():
    one = {NODES: [node(1, "3", "15Gi")]}
    assert findings(one, STACK | {"trial": True}, steps=[Checker.room]) == []
    assert findings(one, steps=[Checker.room])[0].startswith("problem")


def test_an_unpublished_image_must_be_on_the_nodes():
    [finding] = findings({}, steps=[Checker.control_image])
    assert "No registry has" in finding
    loaded = STACK | {"platform": {"images": {"control": "clickhouse-byoc/control:9.0.0"}}}
    assert findings({}, loaded, steps=[Checker.control_image]) == []


def test_an_unknown_context_is_the_only_finding(tmp_path):
    [check] = run_checks(parse(STACK), {"KUBECONFIG": str(tmp_path / "none")})
    assert [each.outcome for each in check.results] == ["problem"]


def test_a_refusal_has_the_reason_of_the_api_server(monkeypatch):
    refusing = httpx2.MockTransport(lambda _: httpx2.Response(403, json={"message": "not for ada"}))
    api = Api(httpx2.Client(base_url="https://cluster", transport=refusing))
    monkeypatch.setattr(preflight, "open_api", lambda *_: nullcontext(api))
    [result] = preflight.problems_before_up(parse(STACK), {})
    assert "not for ada" in result.found
    assert "administrator" in result.remedy


def test_openshift_is_refused_without_other_advice(monkeypatch):
    api = fake_api(HEALTHY | {DNS_PODS: [], preflight.OPENSHIFT: {"kind": "APIResourceList"}})
    monkeypatch.setattr(preflight, "open_api", lambda *_: nullcontext(api))
    [check] = run_checks(parse(STACK), {})
    assert list(check.results) == preflight.problems_before_up(parse(STACK), {})
    assert [each.found.partition(":")[0] for each in check.results] == [
        "OpenShift is not supported"
    ]


ARN, ISSUER = "arn:aws:iam::111111111111:role/a/b", "https://oidc.eks.example.com/id/0A1B"
EKS = {
    WEBHOOKS: [{}, {"webhooks": [{"name": "iam-for-pods.amazonaws.com"}]}],
    DISCOVERY: {"issuer": ISSUER},
}


@pytest.mark.parametrize(
    ("objects", "annotations", "outcome", "words"),
    [
        (EKS, {ROLE: ARN}, "unknown", f"{ISSUER} for system:serviceaccount:byoc-system:controller"),
        (EKS, {ROLE: "buckets"}, "problem", "is not the ARN of a role"),
        (EKS, {"eks.amazonaws.com/role": ARN}, "problem", "No annotation names a role"),
        ({WEBHOOKS: [{"webhooks": [{"name": "other"}]}]}, {ROLE: ARN}, "problem", "webhook"),
    ],
)
def test_a_role_needs_its_annotation_and_the_webhook(objects, annotations, outcome, words):
    keyless = without("storage.keysSecret", STACK)
    [finding] = findings(
        objects, changed("storage.serviceAccountAnnotations", annotations, keyless)
    )
    assert finding.startswith(outcome)
    assert words in finding


def test_pod_identity_needs_its_agent():
    stack = changed("storage.podIdentities", 3, without("storage.keysSecret", STACK))
    [finding] = findings({}, stack)
    assert finding.startswith("warning")
    assert "does not run its agent" in finding
    assert findings({AGENT: agent("eks-pod-identity-agent")}, stack) == []


def test_the_page_names_whom_the_role_must_trust():
    page = section("kubernetes.md", "The buckets")
    assert [each for each in SUBJECTS if f'"{each}"' not in page] == []


@pytest.mark.parametrize(
    "texts",
    [
        {"access_key_id": "id\n", "secret_access_key": "key\r\n"},
        {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key", "other": "x"},
    ],
)
def test_keys_are_read_as_people_and_operators_store_them(texts, tmp_path):
    access = read_secrets(fake_api({KEYS: secret(**texts)}), parse(STACK), tmp_path).buckets
    assert (access.key_id, access.key) == ("id", "key")


def test_an_incomplete_secret_is_named_without_its_values():
    [finding] = findings({KEYS: secret(access_key_id="hush")}, steps=[Checker.buckets])
    assert "secret_access_key" in finding
    assert "hush" not in finding
    assert "no Secret keys in the namespace default" in findings({}, steps=[Checker.buckets])[0]


@pytest.fixture(scope="module")
def store():
    server = ThreadedMotoServer(ip_address="127.0.0.1", port=0, verbose=False)
    server.start()
    endpoint = f"http://127.0.0.1:{server.get_host_and_port()[1]}"
    yield BucketAccess(endpoint=endpoint, region="us-east-1", key_id="id", key="key")
    server.stop()


def outcomes(store, purpose, name, **environment):
    results = bucket_results(store, {purpose: name}, environment, writes=True)
    return [each.outcome for each in results if each.subject != "endpoint"]


@pytest.mark.parametrize(
    ("rule", "of_data", "of_backups"),
    [
        ({"Filter": {}, "NoncurrentVersionExpiration": {"NoncurrentDays": 7}}, [], []),
        ({"Filter": {"Prefix": "logs/"}, "Expiration": {"Days": 7}}, [], []),
        ({"Filter": {}, "Expiration": {"Days": 7}}, ["problem"], ["warning"]),
        ({"Filter": {"Prefix": "ch-s3-main"}, "Expiration": {"Days": 7}}, ["problem"], ["warning"]),
    ],
)
def test_a_rule_that_deletes_current_objects_is_found(store, rule, of_data, of_backups):
    client = store.client()
    client.create_bucket(Bucket="ruled")
    client.put_bucket_versioning(Bucket="ruled", VersioningConfiguration={"Status": "Enabled"})
    rules = {"Rules": [rule | {"ID": "a", "Status": "Enabled"}]}
    client.put_bucket_lifecycle_configuration(Bucket="ruled", LifecycleConfiguration=rules)
    assert outcomes(store, "data", "ruled") == ["ok", *of_data]
    assert outcomes(store, "backup", "ruled") == ["ok", *of_backups]


def test_a_bucket_is_missing_unversioned_or_out_of_reach_and_stays_empty(store):
    assert outcomes(store, "data", "plain") == ["problem"]
    client = store.client()
    client.create_bucket(Bucket="plain")
    assert outcomes(store, "data", "plain") == ["ok", "warning"]
    assert "Uploads" not in client.list_multipart_uploads(Bucket="plain")
    assert outcomes(store, "data", "plain", BYOC_BUCKET_ENDPOINT="http://127.0.0.1:1") == [
        "unknown"
    ]


def test_r2_is_not_asked_for_versioning_and_its_rules_are_checked(store):
    client = store.client()
    client.create_bucket(Bucket="on-r2")
    rule = {"ID": "a", "Status": "Enabled", "Filter": {}, "Expiration": {"Days": 7}}
    client.put_bucket_lifecycle_configuration(
        Bucket="on-r2", LifecycleConfiguration={"Rules": [rule]}
    )
    r2 = replace(store, endpoint="https://0a1b.r2.cloudflarestorage.com")
    here = {"BYOC_BUCKET_ENDPOINT": store.endpoint}
    _, versioning, expiry = bucket_results(r2, {"data": "on-r2"}, here, writes=True)
    assert (versioning.outcome, expiry.outcome) == ("warning", "problem")
    assert versioning.found.startswith("R2 has no versioning")


class AmazonS3(BaseHTTPRequestHandler):
    """Answers as the endpoint of us-east-1 does. The name of a bucket is STATUS.REGION."""

    def do_HEAD(self):
        status, _, region = self.path.strip("/").partition(".")
        self.send_response(int(status))
        if region:
            self.send_header("x-amz-bucket-region", region)
        self.end_headers()

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def amazon():
    with ThreadingHTTPServer(("127.0.0.1", 0), AmazonS3) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield {"BYOC_BUCKET_ENDPOINT": f"http://127.0.0.1:{server.server_port}"}
        server.shutdown()


@pytest.mark.parametrize(
    ("key", "bucket", "outcome", "words"),
    [
        ("", "403.us-east-1", "ok", "It exists"),
        ("", "404", "problem", "It does not exist"),
        ("", "301.eu-west-1", "problem", "Set byoc:storage.region to eu-west-1"),
        ("key", "301.eu-west-1", "problem", "Set byoc:storage.region to eu-west-1"),
        ("", "200.us-east-1", "warning", "Anyone may list it"),
        ("", "403", "unknown", "not known whether it exists"),
        ("", "503", "unknown", "not known whether it exists"),
    ],
)
def test_amazon_s3_shows_where_a_bucket_is(amazon, monkeypatch, key, bucket, outcome, words):
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    endpoint = "https://s3.us-east-1.amazonaws.com"
    access = BucketAccess(endpoint=endpoint, region="us-east-1", key_id=key, key=key)
    *first, last = bucket_results(access, {"data": bucket}, amazon, writes=True)
    assert [each.outcome for each in first] == ([] if key else ["unknown"])
    assert last.outcome == outcome
    assert words in f"{last.found} {last.remedy}"
