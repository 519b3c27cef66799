"""`python -m clickhouse_byoc.local.azure.server`: the local Azure as a process."""

from __future__ import annotations

import argparse
import asyncio
import logging
import signal
import ssl
import sys
import tempfile
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

from aiohttp import web

from clickhouse_byoc.common.garbage_collection import collect_rarely
from clickhouse_byoc.local.azure.application import LocalAzure
from clickhouse_byoc.local.azure.environment import CA_FILE, SUBSCRIPTION, TENANT, Addresses
from clickhouse_byoc.local.azure.proxy import API_HOSTS, STORAGE_HOSTS, start_proxy
from clickhouse_byoc.local.azure.storage_gate import StoreGate
from clickhouse_byoc.local.azure.store import Settings
from clickhouse_byoc.local.instance import write_atomically
from clickhouse_byoc.local.pki import Authority, write_pair


def ensure_certificates(folder: Path, address: str) -> ssl.SSLContext:
    """Writes the authority's certificate and the server's, unless they exist for this address."""
    name = f"azure-{address}"
    if not (folder / f"{name}.key").exists():
        authority = Authority.create("byoc-local-azure-ca")
        write_atomically(folder / CA_FILE, authority.certificate_pem)
        hosts = [address, *API_HOSTS, *STORAGE_HOSTS]
        write_pair(folder, name, *authority.issue_server("azure", hosts))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(folder / f"{name}.crt", folder / f"{name}.key")
    return tls


@asynccontextmanager
async def serve(
    azure: LocalAzure, addresses: Addresses, azurite: Path | None
) -> AsyncIterator[None]:
    """Resource Manager starts last, so that its health check covers all servers."""
    address = addresses.address
    tls = ensure_certificates(addresses.ca_file.parent, address)
    async with AsyncExitStack() as stack:
        if azurite:
            from clickhouse_byoc.local.azure.storage.gateway import serve_storage

            folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="azurite-")))
            gate, port = StoreGate(store=azure.store, entra=azure.entra), addresses.storage_port
            await stack.enter_async_context(
                serve_storage(
                    gate, address=address, port=port, tls=tls, azurite=azurite, folder=folder
                )
            )
        stack.callback((await start_proxy(addresses)).close)
        runner = web.AppRunner(azure.application(), access_log=None, shutdown_timeout=1)
        await runner.setup()
        stack.push_async_callback(runner.cleanup)
        await web.TCPSite(runner, address, addresses.port, ssl_context=tls).start()
        yield


async def main() -> None:
    args = arguments().parse_args()
    logging.basicConfig(level=logging.WARNING, stream=sys.stderr, format="%(asctime)s %(message)s")
    addresses = Addresses(
        address=args.address,
        ca_file=args.pki_dir / CA_FILE,
        port=args.port,
        storage_port=args.storage_port,
        proxy_port=args.proxy_port,
    )
    settings = Settings(
        url=addresses.url,
        tenant=args.tenant,
        aks_endpoint=args.aks_endpoint,
        aks_issuer=args.aks_issuer,
        aks_ca_file=args.aks_ca_file,
        aks_public_key_file=args.pki_dir / "service-accounts.pub",
    )
    ended = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, ended.set)
    async with serve(LocalAzure(settings, args.subscription), addresses, args.azurite):
        await ended.wait()


def arguments() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m clickhouse_byoc.local.azure.server", description=__doc__
    )
    parser.add_argument("--address", default="127.0.0.1", help="address to listen on")
    parser.add_argument("--port", type=int, default=Addresses.port)
    parser.add_argument("--storage-port", type=int, default=Addresses.storage_port)
    parser.add_argument("--proxy-port", type=int, default=Addresses.proxy_port)
    parser.add_argument("--azurite", type=Path, metavar="PROGRAM", help="serve blobs and queues")
    parser.add_argument("--pki-dir", type=Path, required=True, help=f"{CA_FILE} is written here")
    parser.add_argument("--tenant", default=TENANT)
    parser.add_argument("--subscription", default=SUBSCRIPTION)
    parser.add_argument("--aks-endpoint", default=Settings.aks_endpoint, metavar="URL")
    parser.add_argument("--aks-issuer", default=Settings.aks_issuer, metavar="URL")
    parser.add_argument("--aks-ca-file", type=Path, metavar="PEM")
    return parser


if __name__ == "__main__":
    collect_rarely()
    asyncio.run(main())
