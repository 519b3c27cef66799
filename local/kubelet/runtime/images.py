"""The image map: which program of this machine plays which container image."""

from __future__ import annotations

import json
import logging
import signal
import subprocess
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from clickhouse_byoc.local.kubelet.errors import ImageError, ImagePendingError
from clickhouse_byoc.local.kubelet.model.container import Container

log = logging.getLogger(__name__)
Start = Callable[[Sequence[str]], subprocess.Popen[bytes]]


@dataclass(frozen=True, kw_only=True)
class Delivery:
    """The download of a program that may still be missing, as with a slow registry. `command`
    fetches it, and `failure` is a file that says why it failed."""

    program: Path
    command: tuple[str, ...]
    message: str
    failure: Path

    @property
    def state(self) -> tuple[bool, bool]:
        return self.program.exists(), self.failure.exists()

    def require(self) -> None:
        has_come, has_failed = self.state
        if has_come:
            return
        if has_failed:
            raise ImageError(self.failure.read_text())
        raise ImagePendingError(self.message)


@dataclass(frozen=True, kw_only=True)
class Image:
    """`entrypoint` stands in for a missing command; `commands` replace a command's first word.

    `folders` are the image's own, by their place in the container, with the folder that has them.
    `root` has the image's whole file system, in place of the machine's programs; `without_root`
    stands in where a container cannot have a root of its own. With `own_name_is_local`, the
    full name of its pod also means an address that the program takes for its own.
    """

    entrypoint: tuple[str, ...] = ()
    commands: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    read_only: tuple[str, ...] = ()
    writable: tuple[str, ...] = ()
    folders: Mapping[str, str] = field(default_factory=dict)
    env: Mapping[str, str] = field(default_factory=dict)
    working_dir: str = ""
    root: str = ""
    without_root: Image | None = None
    stop_signal: signal.Signals = signal.SIGTERM
    own_name_is_local: bool = False
    why_not: str = ""
    delivery: Delivery | None = None

    def argv(self, command: tuple[str, ...], args: tuple[str, ...]) -> tuple[str, ...]:
        if not command:
            return (*self.entrypoint, *args)
        return (*self.commands.get(command[0], command[:1]), *command[1:], *args)


class ImageMap:
    """Read again whenever the file has changed, so that a program can be added while pods wait."""

    def __init__(self, file: Path, start: Start = subprocess.Popen) -> None:
        self.file = file
        self._start = start
        self._fetching: dict[Path, subprocess.Popen[bytes]] = {}
        self._read_at: tuple[int, int] | None = None
        self._images: Mapping[str, Image] = {}

    @property
    def revision(self) -> tuple[object, ...]:
        """Changes with the file, and when a program that it names arrives."""
        deliveries = [image.delivery.state for image in self._images.values() if image.delivery]
        return self._written_at, *deliveries

    @property
    def _written_at(self) -> tuple[int, int] | None:
        try:
            seen = self.file.stat()
        except FileNotFoundError:
            return None
        return seen.st_mtime_ns, seen.st_size

    def program_for(self, container: Container) -> Image:
        """The program behind the container's image, or why there is none."""
        self._refresh()
        name = repository(container.image)
        image = self._images.get(name)
        if image is None:
            raise ImageError(
                f"the local cloud has no program for the image {name}: add an entry for it to "
                f"{self.file}, or make `byoc local up` find its program on PATH"
            )
        if image.why_not:
            raise ImageError(image.why_not)
        if image.delivery:
            self.pull(name)
            image.delivery.require()
        if not container.command and not image.entrypoint:
            raise ImageError(
                f"the entry of {name} in {self.file} has no entrypoint, and container "
                f"{container.name} has no command"
            )
        return image

    def stop_signal(self, container: Container) -> signal.Signals:
        """Returns the stop signal of the container's image."""
        try:
            return self.program_for(container).stop_signal
        except ImageError:  # its entry was removed after the start
            return signal.SIGTERM

    def own_name_is_local(self, container: Container) -> bool:
        self._refresh()
        return self._images.get(repository(container.image), Image()).own_name_is_local

    def pull(self, image: str) -> None:
        """Start fetching the image's program, unless it is there, has failed or is on its way."""
        self._refresh()
        delivery = self._images.get(repository(image), Image()).delivery
        if delivery is None or any(delivery.state):
            return
        fetching = self._fetching.get(delivery.program)
        if fetching is None or fetching.poll() is not None:
            self._fetching[delivery.program] = self._start(delivery.command)

    def _refresh(self) -> None:
        written_at = self._written_at
        if written_at == self._read_at:
            return
        try:
            document = json.loads(self.file.read_text()) if written_at else {}
            self._images = {repository(name): read_image(entry) for name, entry in document.items()}
        except (ValueError, TypeError, AttributeError) as error:
            log.error("the image map %s is not usable: %s", self.file, error)
        self._read_at = written_at


def read_image(entry: Mapping[str, Any]) -> Image:
    return Image(
        entrypoint=tuple(entry.get("entrypoint") or ()),
        commands={name: tuple(argv) for name, argv in (entry.get("commands") or {}).items()},
        read_only=tuple(entry.get("read_only") or ()),
        writable=tuple(entry.get("writable") or ()),
        folders=dict(entry.get("folders") or {}),
        env=dict(entry.get("env") or {}),
        working_dir=entry.get("working_dir") or "",
        root=entry.get("root") or "",
        without_root=read_image(other) if (other := entry.get("without_root")) else None,
        stop_signal=signal.Signals[entry.get("stop_signal") or "SIGTERM"],
        own_name_is_local=bool(entry.get("own_name_is_local")),
        why_not=entry.get("why_not") or "",
        delivery=read_delivery(delivery) if (delivery := entry.get("delivery")) else None,
    )


def read_delivery(entry: Mapping[str, Any]) -> Delivery:
    return Delivery(
        program=Path(entry["program"]),
        command=tuple(entry["command"]),
        message=entry["message"],
        failure=Path(entry["failure"]),
    )


def repository(image: str) -> str:
    """The image's name without tag and digest, and without what Docker Hub implies."""
    name = image.partition("@")[0]
    folder, slash, last = name.rpartition("/")
    name = folder + slash + last.partition(":")[0]
    for implied in ("docker.io/library/", "docker.io/", "index.docker.io/"):
        name = name.removeprefix(implied)
    return name
