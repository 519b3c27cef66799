"""The image of the control plane. It also runs Pulumi."""

from __future__ import annotations

import platform

from clickhouse_byoc.infra.images.contents import MACHINES
from clickhouse_byoc.infra.images.control_image import PLACE, Recipe
from clickhouse_byoc.infra.images.image import Settings
from clickhouse_byoc.infra.images.server_contents import PROGRAMS, fill

NAME = "clickhouse-byoc/server"
PATH = f"/{PROGRAMS}:/usr/local/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin"
HEALTH = "import urllib.request as r; r.urlopen('http://127.0.0.1:8080/health', timeout=5)"


def settings(version: str) -> Settings:
    return Settings(
        user="10001:10001",
        env={
            "PATH": PATH,
            "PYTHONPATH": PLACE,
            "PYTHONDONTWRITEBYTECODE": "1",
            "PYTHONUNBUFFERED": "1",
            "USER": "byoc",  # Pulumi's locks name the user, and /etc/passwd has no entry for ours
            "HOME": "/data",
            "PULUMI_HOME": "/data/pulumi",
            "BYOC_SERVER_SETTINGS": "/etc/byoc/server.yaml",
        },
        command=("byoc", "server", "run", "--address", "0.0.0.0"),  # noqa: S104 - of its pod
        health=("python", "-c", HEALTH),
        labels={
            "org.opencontainers.image.title": "clickhouse-byoc-server",
            "org.opencontainers.image.version": version,
        },
    )


def own_architecture() -> str:
    """Only this architecture can be built here: the image gets the Pulumi programs of this
    machine."""
    return next((name for name, each in MACHINES.items() if each == platform.machine()), "amd64")


SERVER = Recipe(name=NAME, settings=settings, fill=fill)
