"""An engineer's workstation in the local tailnet, which programs use as their proxy."""

from __future__ import annotations

import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from clickhouse_byoc.local import process
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.instance import Instance, port_is_free
from clickhouse_byoc.local.internet.tailnet import (
    ENGINEER,
    KEY_FILES,
    PUBLIC_ADDRESS,
    isolation_prefix,
    node_environment,
)
from clickhouse_byoc.local.process import Launch

NAME = "workstation"
PROXY_PORT = 1055
POLL_S = 0.1


@contextmanager
def join_tailnet(instance: Instance, programs: Path, key_file: Path | None = None) -> Iterator[str]:
    """Yields the address of a SOCKS5 and HTTP proxy that leads only into the tailnet."""
    proxy, run_dir = f"{instance.internet_address}:{PROXY_PORT}", instance.state_dir / "run"
    if not port_is_free(instance.internet_address, PROXY_PORT):
        raise LocalError(f"{proxy} is already in use.", "Stop the other `byoc local tailnet`.")
    with tempfile.TemporaryDirectory() as folder:
        env = node_environment(instance, programs) | {"TS_LOGS_DIR": folder}
        socket = f"--socket={folder}/socket"
        argv = [
            *isolation_prefix(instance, programs, proxy),
            *("tailscaled", socket, "--tun=userspace-networking", "--state=mem:"),
            f"--statedir={instance.internet_dir / NAME}",
            *(f"--socks5-server={proxy}", f"--outbound-http-proxy-listen={proxy}"),
        ]
        launch = Launch(name=NAME, argv=argv, env=env, folder=instance.checkout)
        daemon = process.start(launch, run_dir, instance.logs_dir)
        try:
            while not Path(folder, "socket").exists() and process.find(NAME, run_dir):
                time.sleep(POLL_S)
            log_in(socket, key_file or instance.secrets_dir / KEY_FILES[ENGINEER], env)
            yield proxy
        finally:
            process.stop(daemon, run_dir, grace_s=5)


def log_in(socket: str, key_file: Path, env: dict[str, str]) -> None:
    argv = [
        *("tailscale", socket, "up", f"--login-server=https://{PUBLIC_ADDRESS}", "--timeout=60s"),
        *(f"--auth-key=file:{key_file}", f"--hostname={NAME}"),
        *("--accept-routes", "--accept-dns=false"),
    ]
    done = subprocess.run(argv, env=env, capture_output=True, text=True, check=False)
    if done.returncode:
        raise LocalError(
            f"Cannot join the local tailnet: {done.stderr.strip()}",
            f"Check `byoc local logs {NAME}`.",
        )
