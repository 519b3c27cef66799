"""`python -m control.data_keys`: decrypt the data keys before a server starts."""

import argparse
import os
import sys
from collections.abc import Sequence
from pathlib import Path

from clickhouse_byoc.clouds.cloud import DEFAULT, VARIABLE, UnknownCloudError, find_cloud
from clickhouse_byoc.clouds.key_opener import KeyUnavailableError
from clickhouse_byoc.data_keys.opener import open_keys, write_keys
from clickhouse_byoc.warehouses.server.data_keys import KeyringError, keyring_from


def main(argv: Sequence[str]) -> int:
    asked = parse_arguments(argv)
    try:
        keys = keyring_from(asked.wrapped.read_text())
        if len(keys) < max(asked.at_least, 1):
            raise KeyringError(f"found {len(keys)} data keys, but {asked.at_least} are needed")
        opener = find_cloud(asked.cloud).key_opener(asked.region, asked.role)
        write_keys(open_keys(keys, opener, dict(asked.context)), asked.opened)
    except (KeyUnavailableError, KeyringError, UnknownCloudError, OSError) as error:
        sys.stderr.write(f"TdeKeyUnavailable: {error}\n")
        return 1
    sys.stdout.write(f"{len(keys)} data keys decrypted\n")
    return 0


def parse_arguments(argv: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m control.data_keys")
    parser.add_argument("--cloud", default=os.environ.get(VARIABLE, DEFAULT))
    parser.add_argument("--region", required=True)
    parser.add_argument("--role", required=True, help="identity that decrypts the data keys")
    parser.add_argument(
        "--context", action="append", type=parse_pair, default=[], metavar="KEY=VALUE"
    )
    parser.add_argument("--at-least", type=int, default=1)
    parser.add_argument("--wrapped", type=Path, required=True)
    parser.add_argument("--opened", type=Path, required=True)
    return parser.parse_args(argv)


def parse_pair(word: str) -> tuple[str, str]:
    key, equals, value = word.partition("=")
    if not (key and equals and value):
        raise argparse.ArgumentTypeError(f"{word!r} is not of the form KEY=VALUE")
    return key, value


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
