"""The role in which a command works on a deployment."""

from collections.abc import Mapping
from enum import StrEnum
from pathlib import Path
from typing import Any, Protocol


class Acting(StrEnum):
    """The deployment role that a command assumes."""

    READ = "read"
    CHANGE = "change"
    REMOVE = "remove"


class EngineSetup(Protocol):
    """The parts of a deployment that a cloud needs to make the engine assume a role."""

    @property
    def stack_file(self) -> Path: ...

    @property
    def environment(self) -> Mapping[str, str]: ...

    @property
    def kept(self) -> list[Any]: ...

    def set_variable(self, name: str, value: str) -> None: ...
