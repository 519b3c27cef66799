"""Genuine gcloud for shell scripts. It reaches only the proxy of a local Google Cloud."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.genuine_tools.google_proxy import GoogleProxy
from tests.genuine_tools.packages import package

SHIM = r"""#!/bin/sh
here=${0%/*}
printf '%s\0' "$@" > "$here/arguments"
read -r status < "$here/status"
cat "$here/stdout"
cat "$here/stderr" >&2
exit "$status"
"""
NO_PAUSE = "#!/bin/sh\n"
TIMEOUT_S = 600


@dataclass(frozen=True)
class Shell:
    """`sleep` returns at once."""

    folder: Path

    def run(self, script: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["sh", "-c", script],
            env={"PATH": f"{self.folder}:{os.defpath}"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_S,
            check=False,
        )

    def check(self, script: str) -> subprocess.CompletedProcess[str]:
        done = self.run(script)
        assert done.returncode == 0, done.stderr
        return done


@contextmanager
def shell_with_gcloud(proxy: GoogleProxy, folder: Path) -> Iterator[Shell]:
    for name, text in (("gcloud", SHIM), ("sleep", NO_PAUSE)):
        (folder / name).write_text(text)
        (folder / name).chmod(0o755)
    for name in ("arguments", "status"):
        os.mkfifo(folder / name)
    [library] = package("google-cloud-sdk").glob("share/*/lib")
    program = Path(__file__).with_name("gcloud_process.py")
    command = [sys.executable, "-I", "-S", program, library, folder]
    with subprocess.Popen(command, env=settings(proxy, folder), stdin=subprocess.DEVNULL) as gcloud:
        try:
            yield Shell(folder)
        finally:
            gcloud.kill()


def settings(proxy: GoogleProxy, folder: Path) -> dict[str, str]:
    """The whole environment, so that gcloud finds nothing of the user's."""
    address = f"127.0.0.1:{proxy.server_port}"
    return {
        **proxy.env,
        **dict.fromkeys(("GCE_METADATA_HOST", "GCE_METADATA_IP", "GCE_METADATA_ROOT"), address),
        "HOME": str(folder),
        "CLOUDSDK_CONFIG": str(folder / "config"),
        "CLOUDSDK_AUTH_ACCESS_TOKEN": proxy.env["GOOGLE_OAUTH_ACCESS_TOKEN"],
        "CLOUDSDK_PROXY_TYPE": "http",
        "CLOUDSDK_PROXY_ADDRESS": "127.0.0.1",
        "CLOUDSDK_PROXY_PORT": str(proxy.server_port),
        "CLOUDSDK_CORE_CUSTOM_CA_CERTS_FILE": str(proxy.authority_file),
        "CLOUDSDK_CORE_CHECK_GCE_METADATA": "false",
        "CLOUDSDK_CORE_DISABLE_USAGE_REPORTING": "true",
        "CLOUDSDK_CORE_DISABLE_FILE_LOGGING": "true",
        "CLOUDSDK_COMPONENT_MANAGER_DISABLE_UPDATE_CHECK": "true",
        "CLOUDSDK_CONTEXT_AWARE_USE_CLIENT_CERTIFICATE": "false",
        "CLOUDSDK_SURVEY_DISABLE_PROMPTS": "true",
        "CLOUDSDK_STORAGE_PROCESS_COUNT": "1",
        "CLOUDSDK_STORAGE_THREAD_COUNT": "1",
    }
