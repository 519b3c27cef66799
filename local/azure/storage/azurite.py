"""Runs Azurite for the gateway, on ports that it chooses itself."""

import asyncio
import os
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

from clickhouse_byoc.local.errors import LocalError

SERVICES = ("blob", "queue", "table")
OPTIONS = ("--disableTelemetry", "--inMemoryPersistence", "--skipApiVersionCheck", "--silent")
KEEP_ALIVE = ("--blobKeepAliveTimeout", "3600")
"""Otherwise, after a long request, Azurite closes connections on which the next one is waiting."""
LISTENING = re.compile(r"Azurite (\w+) service is successfully listening at (\S+)")
PRELOAD = Path(__file__).with_name("behind_gateway.js")


@asynccontextmanager
async def run_azurite(program: Path, address: str, folder: Path) -> AsyncIterator[dict[str, str]]:
    """Yields the URLs of Azurite's services, keyed by name."""
    folder.mkdir(parents=True, exist_ok=True)
    places = [
        word for name in SERVICES for word in (f"--{name}Host", address, f"--{name}Port", "0")
    ]
    process = await asyncio.create_subprocess_exec(
        program,
        *OPTIONS,
        *KEEP_ALIVE,
        *places,
        cwd=folder,
        env={"PATH": os.environ.get("PATH", ""), "NODE_OPTIONS": f'--require "{PRELOAD}"'},
        stdin=asyncio.subprocess.PIPE,
        stdout=asyncio.subprocess.PIPE,
    )
    assert process.stdout is not None
    try:
        urls: dict[str, str] = {}
        while len(urls) < len(SERVICES):
            line = await process.stdout.readline()
            if not line:
                raise LocalError("Azurite ended at its start.", "Its error is in the log above.")
            if found := LISTENING.search(line.decode()):
                urls[found[1].lower()] = found[2]
        yield urls
    finally:
        if process.returncode is None:
            process.kill()
        await process.wait()
