"""Runs the control plane, with an administrator, a key, and the stack on the local cloud while it
is deployed."""

from __future__ import annotations

import argparse
import json
import sys
import threading
import time
from pathlib import Path
from typing import TYPE_CHECKING

from clickhouse_byoc.local.instance import write_atomically

if TYPE_CHECKING:
    from clickhouse_byoc.server.settings import Settings

ORGANIZATION = "local"
EMAIL = "admin@local.example"
OPERATOR_ACCOUNT = "222222222222"
OPERATOR_PRINCIPAL = "serviceAccount:deployer@operator-project.iam.gserviceaccount.com"
POLL_INTERVAL_S = 1.0


def main() -> None:
    from clickhouse_byoc.server.serving import serve

    parser = argparse.ArgumentParser(
        prog="python -m clickhouse_byoc.local.control_plane", description=__doc__
    )
    parser.add_argument("--address", required=True)
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--folder", type=Path, required=True, help="for the database")
    parser.add_argument("--password-file", type=Path, required=True)
    parser.add_argument("--key-file", type=Path, required=True, help="where the key is written")
    parser.add_argument("--project", type=Path, required=True)
    parser.add_argument("--environment-file", type=Path, required=True)
    parser.add_argument("--stack", required=True)
    parser.add_argument("--state-file", type=Path, required=True, help="of the stack")
    asked = parser.parse_args()
    url = f"http://{asked.address}:{asked.port}"
    settings = local_settings(asked.folder, url, asked.environment_file)
    ensure_organization(settings, asked.password_file, asked.key_file)
    threading.Thread(target=follow_stack, args=(settings, asked), daemon=True).start()
    serve(settings, address=asked.address, port=asked.port)


def local_settings(folder: Path, url: str, environment_file: Path) -> Settings:
    """The wizard has its templates, and checks accounts on the local cloud."""
    from clickhouse_byoc.server.settings import Provisioning, Settings

    return Settings(
        database=f"sqlite:///{folder / 'server.db'}",
        data_folder=folder,
        public_url=url,
        provisioning=Provisioning(
            environment_file=environment_file,
            cloud_defaults={"aws": {"access": {"operatorAccount": OPERATOR_ACCOUNT}}},
            operators=(OPERATOR_PRINCIPAL,),
        ),
    )


def ensure_organization(settings: Settings, password_file: Path, key_file: Path) -> None:
    """Creates the organization at the first start."""
    from clickhouse_byoc.errors import AlreadyExistsError
    from clickhouse_byoc.server.administration import create_organization, open_database

    try:
        with open_database(settings) as database:
            made = create_organization(
                database,
                name=ORGANIZATION,
                email=EMAIL,
                person="Local administrator",
                password=password_file.read_text(),
            )
    except AlreadyExistsError:
        return
    variables = {
        "CLICKHOUSE_API_URL": f"{settings.public_url}/v1",
        "CLICKHOUSE_CLOUD_API_KEY": made.key_id,
        "CLICKHOUSE_CLOUD_API_SECRET": made.key_secret,
    }
    lines = [f"export {name}={value}\n" for name, value in variables.items()]
    write_atomically(key_file, "".join(lines), mode=0o600)


def follow_stack(settings: Settings, asked: argparse.Namespace) -> None:
    """Registers the stack when it has a cluster, and forgets it when it has none any more."""
    from clickhouse_byoc.errors import OperationError
    from clickhouse_byoc.server.administration import add_stack, remove_stack
    from clickhouse_byoc.server.database.database import Database

    database = Database(settings.database)
    stack = {"organization": ORGANIZATION, "project": asked.project, "stack": asked.stack}
    changed_at_s, handled_s, is_known = 0.0, 0.0, False
    while True:
        time.sleep(POLL_INTERVAL_S)
        last_s, changed_at_s = changed_at_s, modified_at_s(asked.state_file)
        if changed_at_s != last_s or changed_at_s == handled_s:
            continue  # the engine is still writing, or nothing is new
        if has_cluster(asked.state_file) == is_known:
            handled_s = changed_at_s
            continue
        try:
            if is_known:
                remove_stack(database, **stack)
            else:
                add_stack(database, **stack, environment_file=asked.environment_file)
            is_known = not is_known
        except OperationError as error:
            print(error, file=sys.stderr)  # noqa: T201 - the log


def modified_at_s(file: Path) -> float:
    return file.stat().st_mtime if file.exists() else 0.0


def has_cluster(state_file: Path) -> bool:
    """Whether the stack has the output that connects to its cluster."""
    if not state_file.exists():
        return False
    latest = json.loads(state_file.read_text())["checkpoint"]["latest"] or {}
    return any("kubeconfig" in each.get("outputs", {}) for each in latest.get("resources", [])[:1])


if __name__ == "__main__":
    main()
