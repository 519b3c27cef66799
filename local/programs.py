"""The programs that every local cloud runs, and how genuine each one is."""

from __future__ import annotations

from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass, replace
from enum import StrEnum

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.local import catalog, control_root
from clickhouse_byoc.local.cache import cache_dir
from clickhouse_byoc.local.clickhouse import engine
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.instance import ClickHouse
from clickhouse_byoc.local.obtain import FoundProgram, Say, Tool, obtain

REQUIRED = (catalog.PULUMI, catalog.KUBERNETES, catalog.ETCD, catalog.BUBBLEWRAP)
OF_CLOUD = {Cloud.AZURE: (catalog.AZURITE, catalog.AZURERM), Cloud.KUBERNETES: (catalog.SEAWEEDFS,)}
"""Fetched only for that cloud."""
FOR_PODS = (catalog.PROMETHEUS, catalog.ALERTMANAGER, catalog.HAPROXY)
"""If one is unavailable, the local cloud still starts, and its pods report why they cannot."""


class Kind(StrEnum):
    GENUINE = "genuine"
    EMULATOR = "emulator"
    STAND_IN = "stand-in"
    MISSING = "missing"


@dataclass(frozen=True, kw_only=True)
class Program:
    """`path` is None for what is missing; `origin` says in words where the program came from."""

    name: str
    kind: Kind
    version: str
    origin: str
    path: str | None

    def to_record(self) -> dict[str, str | None]:
        return asdict(self)


@dataclass(frozen=True, kw_only=True)
class Programs:
    """Everything that `up` needs before it starts a process."""

    required: Mapping[str, FoundProgram]
    """The keys are tool names."""
    prometheus: Program
    alertmanager: Program
    haproxy: Program
    control: Program
    """`path` is the root file system of the image of the programs in the cluster."""
    engine: engine.Engine

    def as_list(self) -> list[Program]:
        return [
            *(genuine_program(name, found) for name, found in self.required.items()),
            self.prometheus,
            self.alertmanager,
            self.haproxy,
            self.control,
            *engine_programs(self.engine),
        ]


def engine_programs(found: engine.Engine) -> list[Program]:
    """ClickHouse's server and Keeper as rows of the status."""
    genuine = found.kind is engine.EngineKind.GENUINE
    kind = Kind.GENUINE if genuine else Kind.STAND_IN
    server = Program(
        name="clickhouse-server",
        kind=kind,
        version=found.version,
        origin=found.origin,
        path=found.server.argv[0 if genuine else -1],
    )
    keeper = Program(
        name="clickhouse-keeper",
        kind=kind,
        version="",
        origin=found.origin if genuine else "ZooKeeper, local launcher",
        path=found.keeper.argv[0 if genuine else -1],
    )
    return [server, keeper]


def required_tools(cloud: Cloud) -> tuple[Tool, ...]:
    return (*REQUIRED, *OF_CLOUD.get(cloud, ()))


def provision(env: Mapping[str, str], say: Say, cloud: Cloud, clickhouse: ClickHouse) -> Programs:
    """Find or fetch every program, side by side; safe to interrupt and repeat.

    Raises LocalError when a program without which nothing works cannot be had.
    """
    tools = required_tools(cloud)
    with ThreadPoolExecutor(max_workers=len(tools) + len(FOR_PODS) + 2) as pool:
        required = {tool.name: pool.submit(obtain, tool, env, say) for tool in tools}
        prometheus, alertmanager, haproxy = (
            pool.submit(obtain_for_pods, tool, env, say) for tool in FOR_PODS
        )
        control = pool.submit(find_control, env, say, cloud)
        server = pool.submit(engine.provision, env, say, clickhouse)
        return Programs(
            required={name: found.result() for name, found in required.items()},
            prometheus=prometheus.result(),
            alertmanager=alertmanager.result(),
            haproxy=haproxy.result(),
            control=control.result(),
            engine=server.result(),
        )


def obtain_for_pods(tool: Tool, env: Mapping[str, str], say: Say) -> Program:
    """Gets a program for pods. They see only its folder, so a link is replaced by its target."""
    try:
        found = obtain(tool, env, say)
    except LocalError as problem:
        say(str(problem))
        origin = " ".join(str(problem).split())
        return Program(name=tool.name, kind=Kind.MISSING, version="", origin=origin, path=None)
    path = found.path.resolve() if found.path.is_symlink() else found.path
    return genuine_program(tool.name, replace(found, path=path))


def genuine_program(name: str, found: FoundProgram) -> Program:
    path = str(found.path)
    return Program(
        name=name, kind=Kind.GENUINE, version=found.version, origin=found.origin, path=path
    )


def find_control(env: Mapping[str, str], say: Say, cloud: Cloud = Cloud.AWS) -> Program:
    """Without apt the programs run in the checkout's own environment."""
    try:
        root = str(control_root.provision(cache_dir(env), env, say, cloud))
    except LocalError as problem:
        say(f"control image: {problem}")
        origin = "its programs run in this checkout's environment"
        return Program(name="control", kind=Kind.MISSING, version="", origin=origin, path=None)
    origin = "the image's dependencies on conda-forge's Python"
    return Program(name="control", kind=Kind.GENUINE, version="", origin=origin, path=root)
