"""Thanos reads, merges and deletes what is in the monitoring bucket."""

from dataclasses import replace
from datetime import timedelta

import pytest
import yaml

from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.kubernetes.monitoring import LongTermArgs
from clickhouse_byoc.components.kubernetes.monitoring.long_term import compactor_flags
from clickhouse_byoc.components.kubernetes.names import Feature
from tests.components.kubernetes.baseline import (
    DEPLOYMENT,
    MONITORING,
    containers,
    everything,
    found,
    monitoring,
    objects,
    pod_spec,
)

YEAR = LongTermArgs(retention=timedelta(days=395))
DAY_S = 86400
RETENTIONS = {
    "everything": (YEAR, (392, 392, 392, True)),
    "thinned out": (replace(YEAR, full_resolution=timedelta(days=60)), (60, 392, 392, True)),
    "not thinned out": (replace(YEAR, downsampling=False), (392, 392, 392, False)),
    "too short for thinning out": (replace(YEAR, retention=timedelta(days=7)), (4, 4, 4, False)),
}


@pytest.mark.parametrize(("settings", "expected"), RETENTIONS.values(), ids=RETENTIONS.keys())
def test_blocks_are_deleted_before_the_bucket_deletes_their_objects(settings, expected):
    raw, five_minutes, hour, thins_out = expected
    flags = compactor_flags(settings)
    assert f"--retention.resolution-raw={raw * DAY_S}s" in flags
    assert f"--retention.resolution-5m={five_minutes * DAY_S}s" in flags
    assert f"--retention.resolution-1h={hour * DAY_S}s" in flags
    assert ("--downsampling.disable" not in flags) is thins_out


def test_samples_are_not_thinned_out_before_they_are_merged():
    with pytest.raises(ConfigError, match="29 days"):
        replace(YEAR, full_resolution=timedelta(days=29))
    with pytest.raises(ConfigError, match="needs downsampling"):
        replace(YEAR, full_resolution=timedelta(days=60), downsampling=False)


def test_the_querier_asks_every_prometheus_and_the_bucket():
    (querier,) = containers(found(everything(), "Deployment", "thanos-query"))
    flags = dict(flag.partition("=")[::2] for flag in querier["args"])
    asked = yaml.safe_load(flags["--endpoint.sd-config"])["endpoints"]
    for endpoint, app in zip(asked, ("prometheus", "thanos-store"), strict=True):
        name, namespace, _ = endpoint["address"].removeprefix("dns+").split(".")
        service = found(everything(), "Service", name, namespace)["spec"]
        assert service["clusterIP"] == "None"
        assert service["selector"]["app.kubernetes.io/name"] == app
        (port,) = service["ports"]
        assert endpoint["address"].endswith(f":{port['port']}")
        workload = found(everything(), "StatefulSet", app)
        names = [each["name"] for one in containers(workload) for each in one["ports"]]
        assert port["targetPort"] in names
    label = yaml.safe_load(
        found(everything(), "ConfigMap", "prometheus")["data"]["prometheus.yaml"]
    )["global"]["external_labels"]
    assert flags["--query.replica-label"] in label


@pytest.mark.parametrize("name", ["thanos-store", "thanos-compactor"])
def test_only_the_identity_of_prometheus_opens_the_bucket(name):
    spec = pod_spec(found(everything(), "StatefulSet", name))
    assert spec["serviceAccountName"] == "prometheus"
    assert spec["automountServiceAccountToken"] is False
    (container,) = spec["containers"]
    assert "--disable-admin-operations" in container["args"]


def test_without_a_bucket_there_is_none_of_it():
    deployment = replace(DEPLOYMENT, features=DEPLOYMENT.features - {Feature.THANOS})
    seen = monitoring(replace(MONITORING, deployment=deployment, thanos=None))
    assert not [one for one in objects(seen) if "thanos" in one["metadata"]["name"]]


@pytest.mark.parametrize(
    ("memory_gib", "expected"),
    [(1, ["1Gi", "1Gi", "512Mi", "256Mi"]), (6, ["6Gi", "6Gi", "3Gi", "1536Mi"])],
)
def test_one_setting_sizes_all_parts(memory_gib, expected):
    seen = monitoring(replace(MONITORING, long_term=LongTermArgs(memory_gib=memory_gib)))
    parts = (
        found(seen, "StatefulSet", "thanos-store"),
        found(seen, "StatefulSet", "thanos-compactor"),
        found(seen, "Deployment", "thanos-query"),
        found(seen, "StatefulSet", "prometheus"),
    )
    assert [containers(each)[-1]["resources"]["limits"]["memory"] for each in parts] == expected
