"""`python -m clickhouse_byoc.clouds.kubernetes.key_writer`: give the disks of a server their keys.

The server merges the files into its configuration, and reads them again when they change. New keys
replace the old ones only once the store has accepted them, so a wrong key stops no server.
"""

import signal
import sys
import time
from collections.abc import Mapping, Sequence
from datetime import timedelta
from pathlib import Path
from typing import NamedTuple

from clickhouse_byoc.clouds.aws.backup_store import translate_errors
from clickhouse_byoc.clouds.disk_credentials import (
    argument_parser,
    disk_document,
    replace_file,
    serve_gauge,
)
from clickhouse_byoc.clouds.kubernetes.bucket_access import KEY, KEY_ID, BucketAccess, read_access
from clickhouse_byoc.clouds.object_store import StoreError

START_TIMEOUT = timedelta(minutes=2)
PAUSE_S, PAUSE_AFTER_REFUSAL_S = 2, 15


class Disk(NamedTuple):
    bucket: str
    prefix: str


def main(argv: Sequence[str], start_timeout: timedelta = START_TIMEOUT) -> int:
    asked = argument_parser("clickhouse_byoc.clouds.kubernetes.key_writer").parse_args(argv)
    prefixes = dict(asked.prefix)
    disks = {name: Disk(each, prefixes.get(name, "").lstrip("/")) for name, each in asked.disk}
    problems: dict[str, str] = {}
    if asked.renew:
        description = "Disks whose store has not accepted the current keys."
        serve_gauge(asked.address, "byoc_bucket_keys_refused", description, lambda: len(problems))
    while asked.renew:
        problems = write_keys(read_access(), disks, asked.folder, asked.needed)
        time.sleep(PAUSE_AFTER_REFUSAL_S if problems else PAUSE_S)
    ends_at = time.monotonic() + start_timeout.total_seconds()
    while problem := write_keys(read_access(), disks, asked.folder, asked.needed).get(asked.needed):
        if time.monotonic() >= ends_at:
            sys.stderr.write(f"IdentityUnavailable: {problem}\n")
            return 1
        time.sleep(PAUSE_S)
    return 0


def write_keys(
    access: BucketAccess, disks: Mapping[str, Disk], folder: Path, needed: str | None
) -> dict[str, str]:
    """Returns the problems by disk. Backups do not delay the start: their first keys are not
    tried."""
    problems = {}
    for name, disk in disks.items():
        file = folder / f"{name}.xml"
        wanted = disk_document(name, {KEY_ID: access.key_id, KEY: access.key})
        if file.exists() and (not access.key or file.read_text() == wanted):
            continue
        if (file.exists() or name == needed) and (problem := why_refused(access, disk)):
            problems[name] = problem
            sys.stderr.write(f"{problem}\n")
        else:
            replace_file(file, wanted)
            sys.stderr.write(f"disk {name} has the current keys\n")
    return problems


def why_refused(access: BucketAccess, disk: Disk) -> str:
    try:
        with translate_errors(f"list s3://{disk.bucket} with the current keys"):
            client = access.client(connect_timeout=5, read_timeout=10, retries={"max_attempts": 1})
            client.list_objects_v2(Bucket=disk.bucket, Prefix=disk.prefix, MaxKeys=1)
    except StoreError as error:
        return str(error)
    return ""


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))  # process 1 would ignore it
    sys.exit(main(sys.argv[1:]))
