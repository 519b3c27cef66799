"""Ports that the deployment's network policies, its servers and its clients agree on."""

HTTP_PORT, TCP_PORT = 8123, 9000
"""SQL without TLS, over HTTP and the native protocol."""
HTTPS_PORT, NATIVE_TLS_PORT = 8443, 9440
"""SQL with TLS, on replicas, the activator and the load balancers."""
MYSQL_TLS_PORT, MYSQL_PORT = 3306, 9004
"""The MySQL protocol: with TLS on the load balancers, and without it from the ingress on."""
INTERSERVER_PORT = 9009
"""Replicas fetch parts from each other."""
METRICS_PORT = 9363
"""Servers and Keeper both use this port."""
SIGNER_PORT = 9364
"""Metrics of the container that renews the credentials of a server's disks."""
KEEPER_PORT, KEEPER_RAFT_PORT, KEEPER_CONTROL_PORT = 9181, 9234, 9182

FIRST_ACTIVATOR_PORT, LAST_ACTIVATOR_PORT = 20_000, 29_999
ACTIVATOR_PORTS_PER_SERVICE = 2
"""HTTP, then the native and MySQL protocols. With TLS, the host name identifies the service."""

METRICS_ENDPOINT_PORT = 9091
"""Metrics of all services, for scrapers outside the cluster."""
INGRESS_HEALTH_PORT, INGRESS_METRICS_PORT = 8080, 9102
TRANSLATOR_HEALTH_PORT = 9103

MONITORING_PORTS = {
    "prometheus": 9090,
    "alertmanager": 9093,
    "grafana": 3000,
    "thanos-query": 10902,
}
"""The programs that people open, by the name of their app and their Service."""
