"""Jars of Maven Central, each with its pinned checksum. No build tool has to be installed."""

from __future__ import annotations

import http.client
import shutil
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import ClassVar

from clickhouse_byoc.local.cache import building
from clickhouse_byoc.local.downloads import open_url, verify
from clickhouse_byoc.local.errors import LocalError

CENTRAL = "https://repo.maven.apache.org/maven2"


@dataclass(frozen=True, kw_only=True)
class MavenJars:
    """A Java program with its dependencies, in one folder for the class path."""

    origin: ClassVar[str] = "Maven Central"

    artifact: str
    version: str
    lock: Path
    """A line for each jar: GROUP:ARTIFACT:VERSION and its SHA-256."""
    repository: str = CENTRAL

    def program(self, cache: Path) -> Path:
        name = f"{self.artifact}-{self.version}"
        return cache / "maven" / name / f"{name}.jar"

    def fetch(self, cache: Path, env: Mapping[str, str], say: Callable[[str], None]) -> None:
        with building(self.program(cache).parent) as draft:
            if draft is None:
                return
            say(f"{self.artifact} {self.version}: downloading from Maven Central")
            for url, checksum in self.jars():
                jar = draft / url.rpartition("/")[2]
                try:
                    with open_url(url) as answer, jar.open("wb") as file:
                        shutil.copyfileobj(answer, file)
                except (OSError, http.client.HTTPException) as problem:
                    raise LocalError(
                        f"cannot download {url}: {problem}.", "Check the network."
                    ) from problem
                verify(jar, checksum, url)

    def jars(self) -> Iterator[tuple[str, str]]:
        for line in self.lock.read_text().splitlines():
            if line and not line.startswith("#"):
                coordinates, checksum = line.split()
                group, artifact, version = coordinates.split(":")
                folder = f"{self.repository}/{group.replace('.', '/')}/{artifact}/{version}"
                yield f"{folder}/{artifact}-{version}.jar", checksum
