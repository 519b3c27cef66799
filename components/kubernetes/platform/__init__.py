from clickhouse_byoc.components.earlier_arguments import earlier_name
from clickhouse_byoc.components.kubernetes.platform.args import (
    AdmissionArgs,
    Buckets,
    CertificatesArgs,
    ClusterAutoscalerArgs,
    IngressArgs,
    LoadBalancerArgs,
    MetricsEndpointArgs,
    PlatformArgs,
    Route,
)
from clickhouse_byoc.components.kubernetes.platform.layer import Platform

__all__ = [
    "AdmissionArgs",
    "Buckets",
    "CertificatesArgs",
    "ClusterAutoscalerArgs",
    "IngressArgs",
    "LoadBalancerArgs",
    "MetricsEndpointArgs",
    "Platform",
    "PlatformArgs",
    "Route",
]


def __getattr__(name: str) -> object:
    return earlier_name(name)
