"""Deploys into a Kubernetes cluster that exists already."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:  # makes mypy compare the module with the interface
    from clickhouse_byoc.infra.clouds import CloudSupport
    from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
    from clickhouse_byoc.infra.kubernetes import support

    SUPPORT: CloudSupport[KubernetesStackConfig] = support
