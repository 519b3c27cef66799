"""Each bad configuration for an existing cluster is refused with the field and what to do."""

import pytest

from clickhouse_byoc.infra.config import ConfigError, parse
from tests.infra.config.documents import changed, without
from tests.infra.config.kubernetes_documents import COMPLETE, MAIN, MINIMAL


@pytest.mark.parametrize(
    ("path", "value", "field", "advice"),
    [
        ("storage.endpoint", "store.example.com", "storage.endpoint", "a scheme"),
        ("storage.endpoint", "https://store.example.com/data", "storage.endpoint", "a scheme"),
        ("storage.endpoint", "http://localhost:9000", "storage.endpoint", "pods can reach"),
        ("storage.endpoint", "http://minio:9000", "storage.endpoint", "NAME.NAMESPACE.svc"),
        ("storage.endpoint", "http://minio.s3.svc:9000", "storage.endpoint", "another name"),
        ("storage.dataBucket", "s3://data", "storage.dataBucket", "only the name"),
        ("storage.backupBucket", "data", "storage.backupBucket", "a bucket of its own"),
        ("storage.keysSecret", "keys", "storage.keysSecret", "NAMESPACE/NAME"),
        ("storage.serviceAccountAnnotations", {"a": "b"}, "storage.serviceAccount", "one of them"),
        ("monitoring", {"longTerm": True}, "storage.monitoringBucket", "Name a bucket"),
        ("endpoints", {"domain": "db.example.com"}, "endpoints.tlsSecret", "clusterIssuer"),
        ("endpoints", {"serviceType": "NodePort"}, "endpoints.serviceType", "endpoints.domain"),
        ("tailscale", {"enabled": True, "existingSecret": "k"}, "tailscale.routes", "servicecidrs"),
        ("warehouses", [MAIN | {"tde": True}], "warehouses[0].tde", "Remove it"),
    ],
)
def test_a_bad_value_is_named(path, value, field, advice):
    with pytest.raises(ConfigError) as caught:
        parse(changed(path, value, MINIMAL))
    [problem] = caught.value.problems
    assert problem.field.startswith(f"byoc:{field}")
    assert advice in problem.right


@pytest.mark.parametrize(
    "path", ["cluster", "cluster.context", "storage", "storage.dataBucket", "storage.keysSecret"]
)
def test_a_missing_key_is_named(path):
    with pytest.raises(ConfigError) as caught:
        parse(without(path, MINIMAL))
    assert [problem.field for problem in caught.value.problems] == [f"byoc:{path}"]


@pytest.mark.parametrize(
    ("endpoint", "url", "port", "namespace"),
    [
        (None, "https://s3.us-east-1.amazonaws.com", 443, None),
        ("HTTP://Minio.Tools.svc/", "http://minio.tools.svc", 80, "tools"),
        ("https://a.b.svc.cluster.local:9000", "https://a.b.svc.cluster.local:9000", 9000, "b"),
        ("https://s3.example.com", "https://s3.example.com", 443, None),
    ],
)
def test_the_endpoint_tells_where_the_store_is(endpoint, url, port, namespace):
    storage = parse(changed("storage.endpoint", endpoint, MINIMAL)).storage
    assert (storage.url, storage.port, storage.namespace) == (url, port, namespace)


def test_only_the_logs_of_the_deployment_are_collected_by_default():
    logs = parse(changed("monitoring.logs", {"enabled": True}, COMPLETE)).monitoring.logs
    assert (logs.scope, logs.events) == ("deployment", False)
