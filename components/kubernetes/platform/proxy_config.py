"""HAProxy's configuration. It is the same for all services: they are rows of tables, which
`control.ingress` changes while the proxy runs."""

from dataclasses import dataclass, field
from datetime import timedelta

from control.contract.ingress import FILLED, IngressFiles, Table
from control.contract.ports import (
    HTTP_PORT,
    HTTPS_PORT,
    INGRESS_HEALTH_PORT,
    NATIVE_TLS_PORT,
    TCP_PORT,
)

MOST_CONNECTIONS = 8_000
"""Each uses two file descriptors, and 22 to 55 KiB of memory."""
THREADS = 2
NOTICED_AFTER = timedelta(seconds=20)
"""Load balancers need this long to stop sending connections to a pod that is going to stop."""
LONGEST_DRAIN = timedelta(minutes=9)
"""Running queries may finish. EKS gives up on a node that is not empty after 15 minutes."""


@dataclass(frozen=True, kw_only=True)
class Entrance:
    name: str
    port: int
    target: int
    options: str = ""


ENTRANCES = (
    Entrance(name="https", port=HTTPS_PORT, target=HTTP_PORT, options=" alpn http/1.1"),
    Entrance(name="native", port=NATIVE_TLS_PORT, target=TCP_PORT),
)


@dataclass(frozen=True, kw_only=True)
class FixedRoute:
    """To a server of the deployment that is not a service."""

    host: str
    address: str
    port: int


@dataclass(frozen=True, kw_only=True)
class ProxyConfig:
    files: IngressFiles = field(default_factory=IngressFiles)
    proxy_protocol_from: tuple[str, ...] = ()
    """Networks of load balancers that send client addresses in a PROXY protocol header."""
    metrics: FixedRoute | None = None

    def render(self) -> str:
        parts = (
            global_part(self.files),
            DEFAULTS,
            *(self.frontend(entrance) for entrance in ENTRANCES),
            backends(self.files),
            *(() if self.metrics is None else (metrics_backend(self.metrics),)),
            own_pages(self.files),
        )
        return "\n".join(parts)

    def frontend(self, entrance: Entrance) -> str:
        files = self.files
        header = ""
        if self.proxy_protocol_from:
            networks = " ".join(self.proxy_protocol_from)
            header = f"\n    tcp-request connection expect-proxy layer4 if {{ src {networks} }}"
        return f"""\
frontend {entrance.name}
    bind "${{LISTEN_ADDRESS}}:{entrance.port}" ssl crt-list {files.certificate_list} \
strict-sni{entrance.options}{header}
    tcp-request session set-var(sess.service) ssl_fc_sni,lower,map_str({files.table(Table.HOSTS)})
    tcp-request session set-var-fmt(sess.client) \
"%[var(sess.service)]/%[src,hex,length]/%[src,hex]"
    tcp-request session set-var(sess.port) int({entrance.target})
    acl known var(sess.service) -m found
    acl admitted var(sess.client),map_beg({files.table(Table.CLIENTS)}) -m found
{self.metrics_rule(entrance)}{refusals(entrance)}
    default_backend services
"""

    def metrics_rule(self, entrance: Entrance) -> str:
        """A service with the same name keeps it."""
        if self.metrics is None or entrance.target != HTTP_PORT:
            return ""
        return f"    use_backend metrics if !known {{ ssl_fc_sni -i {self.metrics.host} }}\n"


def metrics_backend(route: FixedRoute) -> str:
    return f"""\
backend metrics
    server metrics {route.address}:{route.port}
"""


def refusals(entrance: Entrance) -> str:
    """HTTP clients get the reason."""
    if entrance.target == HTTP_PORT:
        return "    use_backend unknown if !known\n    use_backend refused if !admitted"
    return "    tcp-request content reject if !known or !admitted"


def global_part(files: IngressFiles) -> str:
    """Without `hard-stop-after`, one idle connection would keep a stopped proxy alive forever."""
    return f"""\
global
    log stdout format raw local0 info
    stats socket {files.runtime_socket} mode 600 level admin
    maxconn {MOST_CONNECTIONS}
    # On a machine that allows fewer open files, it still starts.
    no strict-limits
    # When HAProxy 2.6 stops, one thread can end while another spins until hard-stop-after.
    .if version_before(2.7)
    nbthread 1
    .else
    nbthread {THREADS}
    .endif
    ssl-default-bind-options ssl-min-ver TLSv1.2
    grace {NOTICED_AFTER.seconds}s
    hard-stop-after {LONGEST_DRAIN.seconds}s
"""


LOGGED = {
    "event": '"connection"',
    "entrance": '"%f"',
    "client": '"%ci"',
    "name": '"%[ssl_fc_sni,json(utf8s)]"',
    "service": '"%[var(sess.service)]"',
    "received": "%U",
    "sent": "%B",
    "milliseconds": "%Tt",
    "end": '"%ts"',
}
CONNECTION_LOG = ", ".join(f'"{name}": {value}' for name, value in LOGGED.items())
"""The proxy does not read what it forwards, so no password or query can get into its log."""

DEFAULTS = f"""\
defaults
    mode tcp
    log global
    option dontlognull
    log-format '{{{CONNECTION_LOG}}}'
    # Until the connection to the service stands. Afterwards, a query may be silent for hours.
    timeout connect 10s
    timeout client 30s
    timeout server 30s
    timeout http-request 10s
    timeout tunnel 24h
    timeout client-fin 60s
    # Finds dead peers, and keeps load balancers from closing connections that seem idle:
    # AWS does so after 350 s.
    option clitcpka
    clitcpka-idle 60s
    clitcpka-intvl 15s
    clitcpka-cnt 4
    option srvtcpka
    srvtcpka-idle 60s
    srvtcpka-intvl 15s
    srvtcpka-cnt 4
"""


def backends(files: IngressFiles) -> str:
    """`server` without an address connects to the one that was looked up."""
    return f"""\
backend services
    tcp-request content set-dst var(sess.service),map_str_ip({files.table(Table.ADDRESSES)})
    tcp-request content set-dst-port var(sess.port)
    server service 0.0.0.0:0

backend unknown
    mode http
    http-request return status 404 content-type text/plain \
lf-string "There is no service with the name %[ssl_fc_sni].\\n"

backend refused
    mode http
    http-request return status 403 content-type text/plain \
lf-string "The allow-list of this service does not contain %[src].\\n"
"""


def own_pages(files: IngressFiles) -> str:
    """/ping is for load balancers and readiness: it fails until all services are known, and once
    the proxy is going to stop."""
    return f"""\
frontend health
    mode http
    bind "${{LISTEN_ADDRESS}}:{INGRESS_HEALTH_PORT}"
    option dontlog-normal
    monitor-uri /ping
    monitor fail if !{{ str({FILLED}),map_str({files.table(Table.STATE)}) -m found }}
    monitor fail if {{ stopping }}
    http-request return status 200 if {{ path /alive }}
    http-request return status 404

frontend metrics
    mode http
    bind unix@{files.metrics_socket} mode 600
    option dontlog-normal
    http-request use-service prometheus-exporter if {{ path /metrics }}
    http-request return status 404
"""
