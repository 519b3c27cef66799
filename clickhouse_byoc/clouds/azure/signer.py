"""`python -m clickhouse_byoc.clouds.azure.signer`: write a signature for each disk of a server.

A user delegation signature (SAS) opens one container or folder, as far as the pod's identity still
may. The server merges the files into its configuration, and reads them again when they change.
"""

import argparse
import base64
import hmac
import signal
import sys
import time
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlencode

from clickhouse_byoc.clouds.azure.container import Container, xml_of
from clickhouse_byoc.clouds.azure.rest import Api, AzureCallError, storage_api
from clickhouse_byoc.clouds.disk_credentials import (
    argument_parser,
    disk_document,
    replace_file,
    serve_gauge,
)

LIFETIME, RENEWALS_PER_LIFETIME = timedelta(days=6), 24
"""Azure allows 7 days. A merge keeps the signature with which it has opened a file."""
CLOCK_SKEW = timedelta(minutes=15)
START_TIMEOUT = timedelta(minutes=2)
START_PAUSE_S, RENEW_PAUSE_S = 2, 60
VERSION = "2020-12-06"
SIGNED = (
    *("sp", "st", "se", "resource", "skoid", "sktid", "skt", "ske", "sks", "skv", "saoid", "suoid"),
    *("scid", "sip", "spr", "sv", "sr", "snapshot", "ses", "rscc", "rscd", "rsce", "rscl", "rsct"),
)
"""The lines of the signed text in that version."""
MASKING = {
    "query_masking_rules": {
        # The rule has its own name, so that the rules of a user do not replace it.
        "rule_signatures": {"regexp": r"\bsig=[A-Za-z0-9%+/]{43,}=?", "replace": "[HIDDEN]"}
    }
}
KEY_FIELDS = {
    "skoid": "SignedOid",
    "sktid": "SignedTid",
    "skt": "SignedStart",
    "ske": "SignedExpiry",
    "sks": "SignedService",
    "skv": "SignedVersion",
}


class Disk(NamedTuple):
    container: Container
    prefix: str = ""
    """The folder that its signature opens; empty for the whole container."""


def main(argv: Sequence[str], start_timeout: timedelta = START_TIMEOUT) -> int:
    asked = parse_arguments(argv)
    api = storage_api()
    prefixes = dict(asked.prefix)
    disks = {name: Disk(Container(each, api), prefixes.get(name, "")) for name, each in asked.disk}
    if asked.renew:
        serve_metrics(asked.address, asked.needed and asked.folder / f"{asked.needed}.xml")
    while asked.renew:
        sign_due(disks, asked.folder, asked.lifetime)
        time.sleep(RENEW_PAUSE_S)
    ends_at = time.monotonic() + start_timeout.total_seconds()
    while problem := start_problem(disks, asked.needed, asked.folder, asked.lifetime):
        if time.monotonic() >= ends_at:
            sys.stderr.write(f"IdentityUnavailable: {problem}\n")
            return 1
        time.sleep(START_PAUSE_S)
    return 0


def parse_arguments(argv: Sequence[str]) -> argparse.Namespace:
    parser = argument_parser("clickhouse_byoc.clouds.azure.signer")
    parser.add_argument("--lifetime", type=seconds, default=LIFETIME, metavar="SECONDS")
    return parser.parse_args(argv)


def seconds(text: str) -> timedelta:
    return timedelta(seconds=int(text))


def serve_metrics(address: str, file: Path | None) -> None:
    """Reports only on the data disk. Failing backups have their own alert."""

    def age_s() -> float:
        return time.time() - file.stat().st_mtime if file else 0

    serve_gauge(address, "byoc_signature_age_seconds", "Since the last renewal.", age_s)


def start_problem(
    disks: Mapping[str, Disk], needed: str | None, folder: Path, lifetime: timedelta
) -> str:
    """New roles take minutes. Backups can wait for them, but a server without its data would be
    restarted with longer and longer pauses."""
    problems = sign_due(disks, folder, lifetime)
    if needed is None or needed in problems:
        return problems.get(needed or "", "")
    try:
        disks[needed].container.find("GET", "any")
    except AzureCallError as error:
        return f"cannot read {disks[needed].container.bucket}: {error}"
    return ""


def sign_due(
    disks: Mapping[str, Disk], folder: Path, lifetime: timedelta = LIFETIME
) -> dict[str, str]:
    """Returns the problems by disk. After a failure, the last signature stays."""
    problems, now = {}, datetime.now(UTC)
    renew_after_s = lifetime.total_seconds() / RENEWALS_PER_LIFETIME
    for name, (container, prefix) in disks.items():
        file = folder / f"{name}.xml"
        if file.exists() and now.timestamp() - file.stat().st_mtime < renew_after_s:
            continue
        try:
            write_disk(file, name, connection_string(container, now, prefix, lifetime))
        except (AzureCallError, OSError) as error:
            problems[name] = f"no signature for {container.bucket}: {error}"
            sys.stderr.write(f"{problems[name]}\n")
    return problems


def connection_string(
    container: Container, now: datetime, prefix: str = "", lifetime: timedelta = LIFETIME
) -> str:
    account_url = container.url.rpartition("/")[0]
    start, end = (f"{each:%Y-%m-%dT%H:%M:%SZ}" for each in (now - CLOCK_SKEW, now + lifetime))
    secret, fields = delegation_key(container.api, account_url, start, end)
    fields |= {"sp": "racwdl", "st": start, "se": end, "spr": "https", "sv": VERSION, "sr": "c"}
    if folders := [each for each in prefix.split("/") if each]:
        fields |= {"sr": "d", "sdd": str(len(folders))}
    signed = fields | {"resource": "/".join(("/blob", *container.bucket.split("."), *folders))}
    text = "\n".join(signed.get(name, "") for name in SIGNED)
    fields["sig"] = base64.b64encode(hmac.digest(secret, text.encode(), "sha256")).decode()
    return f"BlobEndpoint={account_url};SharedAccessSignature={urlencode(fields)}"


def delegation_key(api: Api, url: str, start: str, end: str) -> tuple[bytes, dict[str, str]]:
    """The secret, and the fields that name it in a signature."""
    answer = api.call(
        "POST",
        f"{url}/",
        params={"restype": "service", "comp": "userdelegationkey"},
        content=f"<KeyInfo><Start>{start}</Start><Expiry>{end}</Expiry></KeyInfo>",
    )
    key = xml_of(answer, "UserDelegationKey")
    fields = {name: key.findtext(tag, "") for name, tag in KEY_FIELDS.items()}
    return base64.b64decode(key.findtext("Value", "")), fields


def write_disk(file: Path, name: str, connection: str) -> None:
    replace_file(file, disk_document(name, {"connection_string": connection}, **MASKING))


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))  # process 1 would ignore it
    sys.exit(main(sys.argv[1:]))
