"""What the ingress proxy and the program that updates it agree on: files, sockets and tables."""

from dataclasses import dataclass
from enum import StrEnum


class Table(StrEnum):
    """Lookup tables in the proxy's memory. Each is named after an empty file."""

    HOSTS = "hosts.map"
    """Host name -> name of the client Service."""
    ADDRESSES = "addresses.map"
    """Name of the client Service -> its cluster address."""
    CLIENTS = "clients.map"
    """Prefixes of the client addresses that a service allows."""
    STATE = "state.map"
    """What the other tables and the certificate were filled with. Empty after a restart."""


@dataclass(frozen=True, kw_only=True)
class IngressFiles:
    """Folders in the pod."""

    config: str = "/etc/ingress"
    run: str = "/run/ingress"

    def table(self, table: Table) -> str:
        return f"{self.config}/{table}"

    @property
    def proxy_config(self) -> str:
        return f"{self.config}/haproxy.cfg"

    @property
    def host_names(self) -> str:
        return f"{self.config}/host-names.json"

    @property
    def certificate_list(self) -> str:
        return f"{self.config}/certificates.list"

    @property
    def certificate(self) -> str:
        """Only a name in the proxy's memory."""
        return f"{self.config}/ingress.pem"

    @property
    def runtime_socket(self) -> str:
        return f"{self.run}/runtime.sock"

    @property
    def metrics_socket(self) -> str:
        return f"{self.run}/metrics.sock"


CERTIFICATE_FOLDER = "/etc/ingress-tls"
FILLED = "tables"
"""Key in STATE: exists once the proxy knows all services."""
CERTIFICATE = "certificate"
"""Key in STATE: the certificate in use."""
SERVICE = "{service}"
"""Placeholder in patterns of host names."""


def host_name(pattern: str, service: str) -> str:
    return pattern.replace(SERVICE, service).lower()
