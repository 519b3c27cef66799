"""Metrics of the ingress: those of the updater, and the proxy's own."""

from __future__ import annotations

import httpx2
from prometheus_client import CollectorRegistry, Counter, Gauge


class Metrics:
    def __init__(self, registry: CollectorRegistry) -> None:
        self.services = Gauge(
            "byoc_ingress_services", "Services that the proxy routes to.", registry=registry
        )
        self.updated = Gauge(
            "byoc_ingress_updated_seconds",
            "When the proxy was last known to be up to date, in seconds since 1970.",
            registry=registry,
        )
        self.failures = Counter(
            "byoc_ingress_update_failures_total",
            "Updates that the proxy did not accept.",
            registry=registry,
        )
        self.certificate_expires = Gauge(
            "byoc_ingress_certificate_expires_seconds",
            "Expiry of the certificate in use, in seconds since 1970; 0 if there is none.",
            registry=registry,
        )


def proxy_metrics(socket: str) -> bytes:
    """The page of the proxy's exporter; empty while the proxy is not running."""
    try:
        with httpx2.Client(transport=httpx2.HTTPTransport(uds=socket), timeout=5) as http:
            return http.get("http://proxy/metrics").content
    except httpx2.HTTPError:  # the proxy's series are then absent
        return b""
