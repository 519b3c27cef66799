"""`python -m clickhouse_byoc.local.gcp.server`: the local Google Cloud as a process."""

from __future__ import annotations

import argparse
import logging
import sys
from contextlib import AbstractContextManager, nullcontext
from datetime import timedelta
from pathlib import Path

from aiohttp import web

from clickhouse_byoc.common.garbage_collection import collect_rarely
from clickhouse_byoc.local.gcp.access.identity import member_of
from clickhouse_byoc.local.gcp.application import make_application
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.settings import DEFAULT_PROJECT, Settings, gke_settings


def main() -> None:
    args = arguments().parse_args()
    logging.basicConfig(level=logging.WARNING, stream=sys.stderr, format="%(asctime)s %(message)s")
    settings = Settings(
        project=args.project,
        operations_take=timedelta(seconds=args.operations_take),
        gke=gke_settings(args.gke_endpoint, args.gke_ca_file, args.gke_dns_endpoint),
    )
    cloud = Cloud(settings)
    with storage(cloud, args):
        application = make_application(cloud)
        web.run_app(application, host=args.address, port=args.port, print=None, access_log=None)


def storage(cloud: Cloud, args: argparse.Namespace) -> AbstractContextManager[object]:
    """Cloud Storage with the objects of ClickHouse, which are too many for the other server."""
    if args.storage_port is None:
        return nullcontext()
    from clickhouse_byoc.local.gcp.storage.access import StoredBuckets
    from clickhouse_byoc.local.gcp.storage.gateway import StorageApplication
    from clickhouse_byoc.local.gcp.storage.serving import serve_in_threads

    api_url = f"http://{args.address}:{args.port}"
    gateway = StorageApplication(
        StoredBuckets(cloud.store), lambda token: member_of(token, cloud.store.clock()), api_url
    )
    return serve_in_threads(gateway, args.address, args.storage_port)


def arguments() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m clickhouse_byoc.local.gcp.server", description=__doc__
    )
    parser.add_argument("--address", default="127.0.0.1", help="address to listen on")
    parser.add_argument("--port", type=int, default=5001)
    parser.add_argument("--storage-port", type=int, help="serve objects here, for ClickHouse")
    parser.add_argument("--project", default=DEFAULT_PROJECT, help="id of the first project")
    parser.add_argument(
        "--operations-take", type=float, default=0, metavar="SECONDS", help="by default none"
    )
    parser.add_argument("--gke-endpoint", default="https://127.0.0.1:6443", metavar="URL")
    parser.add_argument("--gke-dns-endpoint", default="", metavar="HOST")
    parser.add_argument("--gke-ca-file", type=Path, metavar="PEM")
    return parser


if __name__ == "__main__":
    collect_rarely()
    main()
