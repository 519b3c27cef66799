"""`python -m control.ingress.translator`: serve the proxy in the same pod."""

from __future__ import annotations

import argparse
import asyncio
import os
import signal

from prometheus_client import CollectorRegistry

from clickhouse_byoc.common.health_server import serve
from clickhouse_byoc.common.logs import configure_logs
from clickhouse_byoc.contract.ingress import DEREGISTRATION_DELAY, IngressFiles
from clickhouse_byoc.contract.ports import TRANSLATOR_HEALTH_PORT
from clickhouse_byoc.ingress.translator.server import Translator


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m control.ingress.translator")
    parser.add_argument("--address", default=os.environ.get("POD_IP", "127.0.0.1"))
    parser.add_argument("--log-level", default="INFO")
    asked = parser.parse_args()
    configure_logs(level=asked.log_level)
    asyncio.run(run(asked.address))


async def run(address: str) -> None:
    """Keeps serving after SIGTERM for as long as the proxy still sends statements."""
    stopping = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stopping.set)
    translator = Translator(IngressFiles())
    await translator.start()
    serve(address, (TRANSLATOR_HEALTH_PORT,), CollectorRegistry(), lambda: None)
    await stopping.wait()
    await asyncio.sleep(DEREGISTRATION_DELAY.total_seconds())
    await translator.wait_until_idle()


if __name__ == "__main__":
    main()
