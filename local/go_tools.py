"""The last source of a program: a build from its Go module into the cache."""

from __future__ import annotations

import fcntl
import hashlib
import json
import shutil
import subprocess
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import ClassVar

from clickhouse_byoc.local.cache import GIB, building, require_disk_space
from clickhouse_byoc.local.errors import LocalError

TOOLS_FOLDER = Path(__file__).parent / "tools"
HEARTBEAT_S = 20
COMPILER_FLAGS = "-dwarf=false -c=1"
"""The linker drops debug information anyway, and packages are already compiled in parallel."""
BUILD_ENVIRONMENT = {
    "GOTOOLCHAIN": "local",
    "CGO_ENABLED": "0",
    "GOFLAGS": "-buildvcs=false",
    "GOGC": "400",  # the compiler spends less time collecting garbage
    "GOMEMLIMIT": "2GiB",
}


@dataclass(frozen=True, kw_only=True)
class GoTool:
    """A program pinned by the go.mod and go.sum in `local/tools/<folder>`; `package` starts with
    "./" where its source is there too."""

    origin: ClassVar[str] = "built from its Go module"

    name: str
    version: str
    folder: str
    package: str
    link_flags: str
    expected_s: int
    build_tags: str = ""
    companions: tuple[str, ...] = ()
    """Other programs that are built into the same folder. All are named after their packages."""
    hot_packages: tuple[str, ...] = ()
    """The packages in which the program spends its time. Only these and the standard library are
    compiled with inlining, which takes almost twice as long."""

    def digest(self) -> str:
        """Changes with anything that changes the binary."""
        digest = hashlib.sha256(f"{self.package}\n{self.link_flags}\n".encode())
        digest.update("".join((self.build_tags, *self.companions, *self.compiler_flags())).encode())
        for file in self.sources():
            digest.update(file.name.encode() + b"\0" + file.read_bytes())
        return digest.hexdigest()[:12]

    def compiler_flags(self) -> list[str]:
        """The last pattern that matches a package applies."""
        inlined = ["std", *(f"{package}/..." for package in self.hot_packages)]
        return [
            f"-gcflags=all={COMPILER_FLAGS} -l",
            *(f"-gcflags={pattern}={COMPILER_FLAGS}" for pattern in inlined),
        ]

    def sources(self) -> list[Path]:
        """Returns only this program's sources, because programs of one module are built
        separately."""
        module = TOOLS_FOLDER / self.folder
        packages = [each for each in (self.package, *self.companions) if each.startswith(".")]
        own = (file for package in packages for file in (module / package).glob("*.go"))
        return [*sorted(module.glob("go.*")), *sorted(own)]

    def target(self, cache: Path) -> Path:
        return cache / "tools" / f"{self.name}-{self.version}-{self.digest()}"

    def program(self, cache: Path) -> Path:
        return self.target(cache) / self.name

    def fetch(self, cache: Path, env: Mapping[str, str], say: Callable[[str], None]) -> None:
        """One build at a time: each uses all cores, and the next reuses the compiled packages."""
        require_go(self, env)
        require_disk_space(cache, 3 * GIB, f"Building {self.name}")
        with building(self.target(cache)) as draft, (cache / "tools" / ".lock").open("w") as turn:
            if draft is None:
                return
            try:
                fcntl.flock(turn, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                say(f"{self.name} {self.version}: waiting for another build to end")
                fcntl.flock(turn, fcntl.LOCK_EX)
            build(self, draft, env, say)


def version_flags(package: str, **values: str) -> str:
    return " ".join(["-s -w", *(f"-X {package}.{name}={value}" for name, value in values.items())])


GRPC = ("golang.org/x/net", "google.golang.org/grpc", "google.golang.org/protobuf")
PULUMI = GoTool(
    name="pulumi",
    version="3.255.0",
    folder="pulumi",
    package="github.com/pulumi/pulumi/pkg/v3/cmd/pulumi",
    # Without a version the Automation API refuses the CLI.
    link_flags=version_flags(
        "github.com/pulumi/pulumi/sdk/v3/go/common/version", Version="v3.255.0"
    ),
    expected_s=240,
    hot_packages=(
        *GRPC,
        "github.com/json-iterator/go",
        "github.com/pulumi/pulumi/pkg/v3/resource",
        "github.com/pulumi/pulumi/sdk/v3/go",
        "github.com/rivo/uniseg",
        "golang.org/x/crypto/pbkdf2",
        "gopkg.in/yaml.v3",
    ),
)
KUBERNETES_PROVIDER = replace(
    PULUMI,  # with its compiler flags, so that the packages that both use are compiled once
    name="pulumi-resource-kubernetes",
    version="4.25.0",
    folder="pulumi-kubernetes",
    package=".",
    link_flags=version_flags("main", version="4.25.0"),
    expected_s=180,
)
COREDNS = GoTool(
    name="coredns",
    version="1.12.2",
    folder="node",
    package="./coredns",
    link_flags="-s -w",
    expected_s=60,
)
NETWORK_POLICIES = replace(
    COREDNS, name="network-policies", version="0.8.0", package="./network-policies"
)
PAUSE = replace(COREDNS, name="pause", version="1", package="./pause", expected_s=5)
"""These three are for genuine nodes alone."""
KUBE_STATE_METRICS = GoTool(
    name="kube-state-metrics",
    version="2.20.0",
    folder="addons",
    package="k8s.io/kube-state-metrics/v2",
    link_flags=version_flags("github.com/prometheus/common/version", Version="v2.20.0"),
    expected_s=120,
)
CERT_MANAGER_MODULE = "github.com/cert-manager/cert-manager"
CERT_MANAGER = GoTool(
    name="cert-manager",
    version="1.21.3",
    folder="addons",
    package="./cert-manager",
    companions=("github.com/letsencrypt/pebble/v2/cmd/pebble", "./name-server"),
    link_flags="-s -w",
    expected_s=60,
)
EXTERNAL_DNS = GoTool(
    name="external-dns",
    version="0.21.0",
    folder="addons",
    package="./external-dns",
    link_flags="-s -w",
    expected_s=60,
)
HELM_TEMPLATE = replace(
    EXTERNAL_DNS, name="helm-template", version="3.21.4", package="./helm-template"
)
"""These four share a module, so that the Kubernetes libraries are compiled once."""
NOT_IN_TAILSCALE = (
    "aws", "captiveportal", "clientupdate", "cloud", "drive", "identityfederation", "portmapper",
    "ssh", "systray", "taildrop", "tpm", "webclient",
)  # fmt: skip
TAILSCALE = GoTool(
    name="tailscale",
    version="1.102.5",
    folder="tailscale",
    package="tailscale.com/cmd/tailscale",
    companions=(
        "tailscale.com/cmd/tailscaled",
        "tailscale.com/cmd/containerboot",
        "./coordination",
        "./isolate",
    ),
    link_flags=version_flags("tailscale.com/version", longStamp="1.102.5", shortStamp="1.102.5"),
    expected_s=120,
    build_tags=",".join(f"ts_omit_{feature}" for feature in NOT_IN_TAILSCALE),
)
THANOS = GoTool(
    name="thanos",
    version="0.42.0",
    folder="thanos",
    package="github.com/thanos-io/thanos/cmd/thanos",
    link_flags=version_flags("github.com/prometheus/common/version", Version="0.42.0"),
    expected_s=120,
    # Without slicelabels everything compiles, and the first query ends the program.
    # The second tag leaves out Envoy's API, which only gRPC inside Google Cloud uses.
    build_tags="slicelabels,disable_grpc_modules",
)
OTEL_COLLECTOR = GoTool(
    name="otelcol",
    version="0.165.0",
    folder="otelcol",
    package=".",
    link_flags="-s -w -X main.version=0.165.0",
    expected_s=120,
)
"""This build has the components that the agents for logs use."""


def module_source(tool: GoTool, module: str, env: Mapping[str, str]) -> Path:
    """The folder of a module that the tool pins. It is downloaded if necessary, but not built."""
    require_go(tool, env)
    done = subprocess.run(
        ["go", "mod", "download", "-json", module],
        cwd=TOOLS_FOLDER / tool.folder,
        env={**env, "GOTOOLCHAIN": "local"},
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode:
        raise LocalError(
            f"Cannot download {module}: {done.stderr or done.stdout}",
            "Retry when the Go module proxy is reachable.",
        )
    return Path(json.loads(done.stdout)["Dir"])


def require_go(tool: GoTool, env: Mapping[str, str]) -> None:
    if shutil.which("go", path=env.get("PATH")) is None:
        raise LocalError(
            f"{tool.name} {tool.version} has to be built from its Go module, and there is no "
            f"`go` on PATH.",
            "Install Go 1.27 or newer.",
        )


def build(
    tool: GoTool,
    draft: Path,
    env: Mapping[str, str],
    say: Callable[[str], None],
) -> None:
    started_s = time.monotonic()
    minutes = max(1, round(tool.expected_s / 60))
    say(f"{tool.name} {tool.version}: building from its Go module, about {minutes} min")
    binary = draft if tool.companions else draft / tool.name
    argv = ["go", "build", "-trimpath", "-mod=readonly", "-o", str(binary)]
    argv += tool.compiler_flags()
    argv += ["-tags", tool.build_tags, "-ldflags", tool.link_flags, tool.package, *tool.companions]
    # Temporary files of a killed compiler are removed with the draft.
    build_env = {**env, **BUILD_ENVIRONMENT, "GOTMPDIR": str(draft)}
    output = draft / "build.log"
    with output.open("wb") as log:
        process = subprocess.Popen(
            argv, cwd=TOOLS_FOLDER / tool.folder, env=build_env, stdout=log, stderr=log
        )
        wait_with_heartbeat(process, tool, started_s, say)
    if process.returncode:
        raise LocalError(
            f"Building {tool.name} failed: {last_error(output)}",
            "If the Go module proxy was out of reach, run the same command again: what was "
            "fetched is kept.",
        )
    output.unlink()
    say(f"{tool.name} {tool.version}: built in {time.monotonic() - started_s:.0f} s")


def wait_with_heartbeat(
    process: subprocess.Popen[bytes],
    tool: GoTool,
    started_s: float,
    say: Callable[[str], None],
) -> None:
    said_s = started_s
    try:
        while True:
            try:
                process.wait(1)
                return
            except subprocess.TimeoutExpired:
                if time.monotonic() - said_s >= HEARTBEAT_S:
                    said_s = time.monotonic()
                    say(f"{tool.name}: still building, {said_s - started_s:.0f} s")
    finally:
        process.kill()
        process.wait()


def last_error(output: Path) -> str:
    lines = [
        line
        for line in output.read_text(errors="replace").splitlines()
        if line.strip() and not line.startswith("go: downloading")
    ]
    return " / ".join(lines[-3:]) or "no output"
