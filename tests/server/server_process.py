"""`byoc server run` as a process on this machine."""

import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

import httpx2

from clickhouse_byoc.local.instance import port_is_free

COMMAND = "from clickhouse_byoc.cli.main import main; main()"


@dataclass
class Server:
    settings: Path
    port: int
    process: subprocess.Popen[bytes] = field(init=False)

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.port}"

    def start(self) -> None:
        words = ["server", "run", "--settings", str(self.settings), "--port", str(self.port)]
        with self.settings.with_name(f"{self.port}.log").open("ab") as log:
            self.process = subprocess.Popen([sys.executable, "-c", COMMAND, *words], stderr=log)

    def is_ready(self) -> bool:
        try:
            return httpx2.get(f"{self.url}/health/ready", timeout=5).status_code == 200
        except httpx2.TransportError:
            return False


def free_ports(count: int) -> list[int]:
    return [port for port in range(18300, 18400) if port_is_free("127.0.0.1", port)][:count]
