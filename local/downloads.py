"""Official releases: downloaded for this system and processor, and checked before they are
unpacked."""

from __future__ import annotations

import hashlib
import http.client
import re
import shutil
import tarfile
import urllib.request
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from typing import IO, ClassVar

from clickhouse_byoc.local.cache import building
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.machine import Machine, this_machine

HEADERS = {"User-Agent": "clickhouse-byoc"}
"""Some content delivery networks refuse urllib's own name."""
SILENCE_TIMEOUT_S = 15
MAX_CHECKSUM_FILE_BYTES = 1 << 20
ALGORITHMS = {64: "sha256", 128: "sha512"}
"""The key is the number of hex digits in a checksum."""


@dataclass(frozen=True, kw_only=True)
class Release:
    """A tar archive for each machine. Addresses may contain {version}, {system} and {processor}."""

    origin: ClassVar[str] = "official release"

    name: str
    version: str
    archive: str
    files: tuple[str, ...]
    """The ends of the paths to unpack, the main program first. All go into one folder."""
    checksums: str
    """The publisher's checksum file, for machines that `pinned` lacks. May contain {archive}."""
    pinned: Mapping[str, str] = field(default_factory=dict)
    """Checksums by machine, such as linux-amd64."""
    processors: Mapping[str, str] = field(default_factory=dict)
    """The publisher's own names for processors."""
    machine: Machine = field(default_factory=this_machine)

    def program(self, cache: Path) -> Path:
        folder = cache / "releases" / f"{self.name}-{self.version}-{self.machine}"
        return folder / PurePosixPath(self.files[0]).name

    def fetch(self, cache: Path, env: Mapping[str, str], say: Callable[[str], None]) -> None:
        url = self.address(self.archive)
        try:
            with building(self.program(cache).parent) as draft:
                if draft is None:
                    return
                expected = self.pinned.get(str(self.machine)) or published_checksum(
                    self.address(self.checksums, archive=url), url
                )
                archive = draft / "download"
                with open_url(url) as answer, archive.open("wb") as file:
                    say(f"{self.name} {self.version}: downloading the official release")
                    shutil.copyfileobj(answer, file)
                verify(archive, expected, url)
                unpack(archive, self.files, draft)
                archive.unlink()
        except (OSError, ValueError, http.client.HTTPException, tarfile.TarError) as problem:
            reason = getattr(problem, "reason", None) or problem
            raise LocalError(f"cannot download {url}: {reason}.", "Check the network.") from problem

    def address(self, template: str, **more: str) -> str:
        system, processor = self.machine
        processor = self.processors.get(processor, processor)
        return template.format(version=self.version, system=system, processor=processor, **more)


def published_checksum(checksums: str, archive: str) -> str:
    """Parses the output of `sha256sum`, or a file that has only the checksum."""
    name = PurePosixPath(archive).name
    with open_url(checksums) as answer:
        text = answer.read(MAX_CHECKSUM_FILE_BYTES).decode()
    for checksum, file in re.findall(r"^([0-9a-f]+)(?:[ \t]+\*?(\S+))?\s*?$", text, re.MULTILINE):
        if len(checksum) in ALGORITHMS and PurePosixPath(file).name in ("", name):
            return str(checksum)
    raise ValueError(f"{checksums} has no checksum for {name}")


def verify(archive: Path, expected: str, url: str) -> None:
    with archive.open("rb") as file:
        found = hashlib.file_digest(file, ALGORITHMS[len(expected)]).hexdigest()
    if found != expected:
        raise LocalError(
            f"refused {url}: its checksum is {found}, not {expected}.",
            "Check for a proxy that changes downloads.",
        )


def unpack(archive: Path, files: tuple[str, ...], folder: Path) -> None:
    """Only the contents are taken from the archive: no paths, links or permissions."""
    missing = set(files)
    with tarfile.open(archive, "r|*") as opened:
        for member in opened:
            wanted = next((each for each in missing if PurePosixPath(member.name).match(each)), "")
            if wanted and member.isfile() and (content := opened.extractfile(member)):
                missing.remove(wanted)
                program = folder / PurePosixPath(wanted).name
                with program.open("wb") as file:
                    shutil.copyfileobj(content, file)
                program.chmod(0o755)
    if missing:
        raise ValueError(f"the archive has no {', '.join(sorted(missing))}")


def open_url(url: str) -> IO[bytes]:
    request = urllib.request.Request(url, headers=HEADERS)  # noqa: S310 - fixed addresses
    answer: IO[bytes] = urllib.request.urlopen(request, timeout=SILENCE_TIMEOUT_S)  # noqa: S310 - fixed addresses
    return answer
