"""Runs the commands of gcloud in one process, because each start takes a second or more.

Arguments: gcloud's folder `lib`, and the folder with the pipes of `gcloud.SHIM`.
"""

import gc
import os
import sys
import traceback
from pathlib import Path
from typing import Any


def main(library: str, pipes: Path) -> None:
    gc.set_threshold(100_000)  # loading commands creates many objects and little garbage
    sys.path[:0] = [f"{library}/third_party", library]
    from googlecloudsdk import gcloud_main
    from googlecloudsdk.core.credentials import creds_context_managers

    cli = gcloud_main.CreateCLI([])
    with creds_context_managers.CredentialProvidersManager():
        while True:
            words = (pipes / "arguments").read_text().split("\0")[:-1]
            for stream, name in ((sys.stdout, "stdout"), (sys.stderr, "stderr")):
                with (pipes / name).open("w") as file:
                    os.dup2(file.fileno(), stream.fileno())
            status = status_of(cli, words)
            sys.stdout.flush()
            sys.stderr.flush()
            (pipes / "status").write_text(f"{status}\n")


def status_of(cli: Any, words: list[str]) -> int:
    try:
        cli.Execute(words)
    except SystemExit as stop:
        return int(stop.code or 0)
    except Exception:
        traceback.print_exc()
        return 1
    return 0


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
