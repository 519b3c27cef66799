"""A snapshot of one container's state."""

from __future__ import annotations

from dataclasses import dataclass

from clickhouse_byoc.local.kubelet.model.container import Container


@dataclass(frozen=True, kw_only=True)
class Waiting:
    reason: str
    message: str = ""


@dataclass(frozen=True, kw_only=True)
class Running:
    started_at_s: float


@dataclass(frozen=True, kw_only=True)
class Terminated:
    exit_code: int
    reason: str
    started_at_s: float
    finished_at_s: float
    container_id: str
    message: str = ""


type State = Waiting | Running | Terminated


@dataclass(frozen=True, kw_only=True)
class ContainerView:
    """`is_started` and `is_ready` are the latest verdicts of the startup and readiness probes.

    `image` is the image of the last run, which may differ from the current spec.
    """

    container: Container
    state: State
    last: Terminated | None = None
    restart_count: int = 0
    container_id: str = ""
    image: str = ""
    is_ready: bool = False
    is_started: bool = False
