"""Reads kubeconfigs by the rules of kubectl (k8s.io/client-go), and connects with them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.common.kubeconfig.context import current_context, pod_context
from clickhouse_byoc.common.kubeconfig.files import select_context

if TYPE_CHECKING:
    import httpx2

__all__ = ["open_http", "open_http_of_pod", "select_context"]


def open_http(document: Mapping[str, Any], environment: Mapping[str, str]) -> httpx2.Client:
    """Returns a client for the API server of the current context. The environment names the proxy
    and is passed to the credential plugin. Requests can raise `KubeconfigError` too."""
    from clickhouse_byoc.common.kubeconfig.access import ApiAccess
    from clickhouse_byoc.common.kubeconfig.transport import http_client

    return http_client(ApiAccess(current_context(document), environment))


def open_http_of_pod(environment: Mapping[str, str]) -> httpx2.Client:
    """Uses the pod's service account, for a program that does without lightkube."""
    from clickhouse_byoc.common.kubeconfig.access import ApiAccess
    from clickhouse_byoc.common.kubeconfig.transport import http_client

    return http_client(ApiAccess(pod_context(environment), environment))
