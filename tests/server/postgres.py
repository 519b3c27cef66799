"""A PostgreSQL server for tests."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from uuid import uuid4

from sqlalchemy import text
from sqlalchemy.exc import OperationalError

from clickhouse_byoc.local.cache import cache_dir
from clickhouse_byoc.local.debian import Scope, fetch
from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.upgrade import upgrade
from tests.programs import program
from tests.waiting import wait_for

NOBODY = 65534
URL = "postgresql+psycopg://byoc@/{database}?host={server}"


@contextmanager
def postgres_server() -> Iterator[str]:
    """Yields the folder of its socket. Nothing listens on the network."""
    with tempfile.TemporaryDirectory(prefix="byoc-pg-") as folder:
        run = installed(folder) or from_packages(folder)
        data = f"{folder}/data"
        init = ["-D", data, "-U", "byoc", "-A", "trust", "-E", "UTF8", "--no-sync"]
        subprocess.run([*run("initdb"), *init], check=True, capture_output=True, **run.options)
        options = ["-c", "listen_addresses=", "-c", "fsync=off", "-k", folder]
        process = subprocess.Popen(
            [*run("postgres"), "-D", data, *options],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            **run.options,
        )
        try:
            wait_for(lambda: is_ready(folder), within_s=120, what="PostgreSQL")
            yield folder
        finally:
            process.send_signal(signal.SIGINT)  # without waiting for clients
            process.wait()


@dataclass(frozen=True, kw_only=True)
class Programs:
    """`words` start a program that is appended as a path below `folder`."""

    words: tuple[str, ...]
    folder: str
    options: dict[str, Any]

    def __call__(self, name: str) -> list[str]:
        return [*self.words, f"{self.folder}/{name}"]


def installed(folder: str) -> Programs | None:
    places = [Path(each).parent for each in [shutil.which("initdb")] if each]
    places += sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True)
    found = [place for place in places if (place / "postgres").exists()]
    if not found:
        return None
    user = NOBODY if os.getuid() == 0 else None  # PostgreSQL refuses to run as root
    if user is not None:
        os.chown(folder, user, user)
    env = {"PATH": os.environ["PATH"], "LC_ALL": "C"}
    options = {"user": user, "group": user, "env": env, "cwd": folder}
    return Programs(words=(), folder=str(found[0]), options=options)


def from_packages(folder: str) -> Programs:
    """Debian's, unpacked into the cache, with their own libraries and as another user than root."""
    root = fetch(
        ["dash", "postgresql"],
        cache_dir(os.environ),
        env=os.environ,
        say=print,
        scope=Scope.WITH_DEPENDENCIES,
    )
    [place] = root.glob("usr/lib/postgresql/*/bin")
    [shell] = [*root.glob("bin/dash"), *root.glob("usr/bin/dash")]
    users = Path(folder, "passwd")
    users.write_text(f"byoc:x:{NOBODY}:{NOBODY}::/:/bin/sh\n")
    words = (
        *(program("bwrap"), "--die-with-parent", "--unshare-user"),
        *("--uid", str(NOBODY), "--gid", str(NOBODY), "--clearenv", "--setenv", "LC_ALL", "C"),
        *("--ro-bind", str(root / "usr"), "/usr", "--tmpfs", "/etc"),
        *(word for name in ("lib", "lib64") for word in shown(root, name)),
        *("--ro-bind", str(users), "/etc/passwd", "--ro-bind", str(shell), "/bin/sh"),
        *("--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp", "--bind", folder, folder),
        *("--chdir", folder),
    )
    return Programs(words=words, folder=f"/{place.relative_to(root)}", options={})


def shown(root: Path, name: str) -> tuple[str, str, str]:
    """Newer releases of Debian have these folders below /usr only."""
    if (root / name).exists():
        return "--ro-bind", str(root / name), f"/{name}"
    return "--symlink", f"usr/{name}", f"/{name}"


def is_ready(server: str) -> bool:
    database = Database(URL.format(database="postgres", server=server))
    try:
        with database.engine.connect():
            return True
    except OperationalError:
        return False
    finally:
        database.close()


def new_database(server: str) -> Database:
    """With all tables. `server` is the folder of its socket."""
    name = f"test_{uuid4().hex}"
    administration = Database(URL.format(database="postgres", server=server))
    with administration.engine.connect() as connection:
        connection.execution_options(isolation_level="AUTOCOMMIT")
        connection.execute(text(f"CREATE DATABASE {name}"))
    administration.close()
    found = Database(URL.format(database=name, server=server))
    upgrade(found)
    return found
