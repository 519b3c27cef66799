"""Programs written for release f553752 build the same deployment."""

from dataclasses import replace
from typing import Any

import pytest

from clickhouse_byoc.components.kubernetes import monitoring as monitoring_package
from clickhouse_byoc.components.kubernetes import platform as platform_package
from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.monitoring import MonitoringArgs, TelemetryArgs
from clickhouse_byoc.components.kubernetes.platform import (
    CertificatesArgs,
    ClusterAutoscalerArgs,
    IngressArgs,
    PlatformArgs,
)
from tests.components.kubernetes.baseline import (
    DEPLOYMENT,
    INGRESS,
    MONITORING,
    PLATFORM,
    monitoring,
    objects,
    platform,
)

EARLIER: Any = platform_package
STORE = {"bucket": "acme-monitoring", "endpoint_url": "https://s3.eu-west-1.amazonaws.com"}


def deployment() -> Deployment:
    return Deployment(
        name="acme",
        cloud="aws",
        region="eu-west-1",
        account="111111111111",
        addresses=DEPLOYMENT.addresses,
        features=DEPLOYMENT.features,
    )


def earlier_platform(**changes: object) -> PlatformArgs:
    given = {
        "deployment": deployment(),
        "buckets": PLATFORM.buckets,
        "crds": PLATFORM.crds,
        "readers": PLATFORM.readers,
        "data_keys": EARLIER.DataKeysArgs(
            kms_key_arn="arn:aws:kms:eu-west-1:111111111111:key/tde",
            role_arn="arn:aws:iam::111111111111:role/acme-eu-west-1-tde-delegate",
        ),
        "ingress": INGRESS,
        "cluster_autoscaler": ClusterAutoscalerArgs(
            kubernetes_version="1.34", cluster_name="clickhouse-cloud-acme"
        ),
        "certificates": CertificatesArgs(
            domain="shop.example.com", email="dns@example.com", hosted_zone_id="Z123"
        ),
        "storage_class": EARLIER.StorageClassArgs(),
    }
    return PlatformArgs(**{**given, **changes})


def by_name(documents: list[dict[str, Any]]) -> list[str]:
    return sorted(map(repr, documents))


def test_the_platform_is_the_same() -> None:
    assert by_name(objects(platform(earlier_platform()))) == by_name(objects(platform(PLATFORM)))


def test_the_controller_of_load_balancers_is_still_an_argument() -> None:
    controller = EARLIER.LoadBalancerController.AWS_LOAD_BALANCER_CONTROLLER
    ingress = IngressArgs(public=INGRESS.public, private=INGRESS.private, controller=controller)
    services = [
        one["metadata"]["annotations"]
        for one in objects(platform(earlier_platform(ingress=ingress)))
        if one["kind"] == "Service" and one["spec"].get("type") == "LoadBalancer"
    ]
    kinds = {each["service.beta.kubernetes.io/aws-load-balancer-type"] for each in services}
    assert kinds == {"external"}


def test_monitoring_is_the_same() -> None:
    package: Any = monitoring_package
    earlier = MonitoringArgs(
        deployment=deployment(),
        storage_class="gp3",
        prometheus=MONITORING.prometheus,
        thanos=package.ThanosArgs(**STORE),
        alertmanager=MONITORING.alertmanager,
        grafana=MONITORING.grafana,
    )
    assert by_name(objects(monitoring(earlier))) == by_name(objects(monitoring(MONITORING)))


def test_roles_of_the_operator_are_still_arguments() -> None:
    role = "arn:aws:iam::222222222222:role/operator"
    now = TelemetryArgs(state_writer=role, usage_writer=role)
    assert TelemetryArgs(state_role_arn=role, usage_role_arn=role) == now
    assert replace(now, usage_prefix="x/").state_writer == role


def test_an_unknown_cloud_or_name_is_refused() -> None:
    with pytest.raises(ValueError, match="'gcp' is not a supported cloud"):
        replace(deployment(), cloud="gcp")
    with pytest.raises(AttributeError, match="there is no NoSuchArgs"):
        _ = EARLIER.NoSuchArgs
