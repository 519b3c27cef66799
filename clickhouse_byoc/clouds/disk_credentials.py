"""What the programs share that write credentials for the disks of a server."""

import argparse
from collections.abc import Callable, Mapping
from contextlib import suppress
from pathlib import Path

from clickhouse_byoc.contract.ports import SIGNER_PORT
from clickhouse_byoc.warehouses.server.xml_document import Node, xml_document


def argument_parser(module: str) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog=f"python -m {module}")
    parser.add_argument("--folder", type=Path, required=True)
    parser.add_argument("--disk", action="append", nargs=2, default=[], metavar=("NAME", "BUCKET"))
    parser.add_argument("--prefix", action="append", nargs=2, default=[], metavar=("NAME", "PATH"))
    parser.add_argument("--needed", metavar="NAME", help="a disk without which no server starts")
    parser.add_argument("--renew", action="store_true", help="keep running")
    parser.add_argument("--address", default="127.0.0.1", help="of the metrics")
    return parser


def serve_gauge(address: str, name: str, description: str, read: Callable[[], float]) -> None:
    from prometheus_client import CollectorRegistry, Gauge, start_http_server

    registry = CollectorRegistry()
    Gauge(name, description, registry=registry).set_function(read)
    with suppress(OSError):  # the alert reports it; an exit would make the server unready
        start_http_server(SIGNER_PORT, address, registry)


def disk_document(name: str, settings: Mapping[str, str], **more: Node) -> str:
    disks = {"disks": {name: settings}}
    return xml_document("clickhouse", {"storage_configuration": disks, **more})


def replace_file(file: Path, text: str) -> None:
    """The server never sees half a file."""
    beside = file.with_suffix(".new")
    beside.write_text(text)
    beside.replace(file)
