"""`python -m control.controller.seeding`: pack a seed on its source's volume, or unpack it before
the server of a new replica starts."""

import argparse
import os
import sys
import time
from collections.abc import Sequence
from datetime import timedelta
from pathlib import Path

from clickhouse_byoc.clouds.cloud import DEFAULT, find_cloud
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.credentials import OPERATOR_USER, password_in
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.seeding.registry import KeeperRegistry, responding_member
from clickhouse_byoc.controller.seeding.source import SourceServer
from clickhouse_byoc.seeding.holds import Hold
from clickhouse_byoc.seeding.manifest import Seed, SeedError, read_header
from clickhouse_byoc.seeding.packing import pack
from clickhouse_byoc.seeding.pointers import PointerError
from clickhouse_byoc.seeding.unpacking import needs_seed, unpack
from clickhouse_byoc.seeding.volume import Volume
from clickhouse_byoc.warehouses.manifests.seed import PASSWORD_VARIABLE

MAX_ATTEMPTS, ATTEMPT_PAUSE = 3, timedelta(seconds=5)
"""These limits apply to failed requests. Network policies and identities can reach a new pod
late."""
MANIFEST_PAUSE = timedelta(milliseconds=500)


def main(argv: Sequence[str]) -> int:
    """The last line of a failure becomes the reason that the service reports."""
    asked = parse_arguments(argv)
    seed = Seed(
        rid=asked.replica, source=asked.source, prefix=asked.prefix, encrypted=asked.encrypted
    )
    relative_keys = find_cloud(asked.cloud).storage_type.has_relative_keys
    key_root = seed.replicas_prefix if relative_keys else ""
    volume = Volume(root=asked.volume, encrypted=seed.encrypted, key_root=key_root)
    for attempt in range(MAX_ATTEMPTS):
        time.sleep(attempt * ATTEMPT_PAUSE.total_seconds())
        try:
            sys.stdout.write(f"{asked.step(asked, seed, volume)}\n")
        except (ClusterError, SeedError, PointerError, OSError) as error:
            sys.stderr.write(" ".join(str(error).split()) + "\n")
            if not isinstance(error, ClusterError):
                break
        else:
            return 0
    return 1


def pack_source(asked: argparse.Namespace, seed: Seed, volume: Volume) -> str:
    login = Login(user=OPERATOR_USER, password=password_in(os.environ, PASSWORD_VARIABLE))
    bucket = find_cloud(asked.cloud).data_bucket(asked.bucket, asked.region)
    pack(seed, volume, bucket, SourceServer(login=login, address=asked.address, seed=seed))
    return f"packed the parts of {seed.source} for {seed.rid}"


def unpack_when_packed(asked: argparse.Namespace, seed: Seed, volume: Volume) -> str:
    """The controller discards the replica if the manifest does not arrive."""
    if not needs_seed(volume):
        return "the volume has its data"
    bucket = find_cloud(asked.cloud).data_bucket(asked.bucket, asked.region)
    while (manifest := bucket.read(seed.manifest_key)) is None:
        time.sleep(MANIFEST_PAUSE.total_seconds())
    registry = KeeperRegistry(responding_member(asked.keeper))
    if asked.holds:
        await_release(Hold.UNPACKING, manifest, registry)
    parts = unpack(seed, manifest, volume, registry)
    if asked.holds:
        await_release(Hold.START, manifest, registry)
    return f"unpacked {parts} parts of {seed.source}"


def await_release(hold: Hold, manifest: bytes, registry: KeeperRegistry) -> None:
    sys.stdout.write(f"{hold.log_line}\n")
    sys.stdout.flush()
    while registry.has_table(read_header(manifest), hold):
        time.sleep(MANIFEST_PAUSE.total_seconds())


def parse_arguments(argv: Sequence[str]) -> argparse.Namespace:
    common = argparse.ArgumentParser(add_help=False)
    for name in ("region", "bucket", "prefix", "replica", "source"):
        common.add_argument(f"--{name}", required=True)
    common.add_argument("--cloud", default=DEFAULT)
    common.add_argument("--volume", type=Path, required=True)
    common.add_argument("--encrypted", action="store_true")
    parser = argparse.ArgumentParser(prog="python -m control.controller.seeding")
    steps = parser.add_subparsers(required=True)
    packing = steps.add_parser("pack", parents=[common])
    packing.add_argument("--address", required=True, help="of the source's server")
    packing.set_defaults(step=pack_source)
    unpacking = steps.add_parser("unpack", parents=[common])
    unpacking.add_argument("--keeper", action="append", required=True, metavar="HOST")
    unpacking.add_argument("--holds", action="store_true", help="for the contract test")
    unpacking.set_defaults(step=unpack_when_packed)
    return parser.parse_args(argv)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
