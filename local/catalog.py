"""The programs of the local cloud and the tests, each with its sources in the order in which they
are tried: the official release, conda-forge, Debian, a Go build."""

from __future__ import annotations

from pathlib import Path

from clickhouse_byoc.local import go_tools
from clickhouse_byoc.local.conda_forge import CondaEnvironment, CondaPackages, CondaProvider
from clickhouse_byoc.local.debezium import DebeziumServer
from clickhouse_byoc.local.debian import DebianPackage, Scope
from clickhouse_byoc.local.debian_testing import DebianTesting
from clickhouse_byoc.local.downloads import Release
from clickhouse_byoc.local.go_tools import GoTool
from clickhouse_byoc.local.maven import MavenJars
from clickhouse_byoc.local.npm import NpmPackage
from clickhouse_byoc.local.obtain import Tool


def on_github(repository: str, file: str) -> str:
    return f"https://github.com/{repository}/releases/download/v{{version}}/{file}"


def like_prometheus(repository: str, version: str, *files: str) -> Release:
    """Projects that release with Prometheus' tools."""
    name = repository.partition("/")[2]
    return Release(
        name=name,
        version=version,
        archive=on_github(repository, name + "-{version}.{system}-{processor}.tar.gz"),
        files=files,
        checksums=on_github(repository, "sha256sums.txt"),
    )


def only_built(build: GoTool) -> Tool:
    """Describes a tool that must be built: it is released only as an image, or has our own main."""
    companions = tuple(package.rpartition("/")[2] for package in build.companions)
    return Tool(name=build.name, sources=(build,), companions=companions)


def from_testing(package: str, *executables: str) -> Tool:
    source = DebianTesting(name=package, executables=executables)
    return Tool(name=f"{package}-testing", sources=(source,))


def python(version: str, checksum: str) -> Tool:
    name = f"python{version.rpartition('.')[0]}"
    source = CondaEnvironment(version=version, executable=name, packages={"python": checksum})
    return Tool(name=name, on_path=(name,), sources=(source,), accepts_shim=True)


PULUMI = Tool(
    name="pulumi",
    on_path=("pulumi",),
    oldest=go_tools.PULUMI.version,  # the CLI and the SDK speak one protocol
    version_arguments=("version",),
    sources=(
        Release(
            name="pulumi",
            version=go_tools.PULUMI.version,
            archive="https://get.pulumi.com/releases/sdk/pulumi-v{version}-{system}-{processor}.tar.gz",
            files=("pulumi/pulumi",),
            checksums=on_github("pulumi/pulumi", "pulumi-{version}-checksums.txt"),
            pinned={
                "linux-amd64": "cf559568e2c32f7fae56ea3de8ae5fa48973ba8c5aa9dd2b3dc0c8898fe50dba"
            },
            processors={"amd64": "x64"},
        ),
        go_tools.PULUMI,
    ),
)
WITH_API_SERVER = ("kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl")
"""These come from one source, because none of them may be newer than the API server."""
KUBERNETES = Tool(
    name="kubernetes",
    on_path=("kube-apiserver",),
    companions=WITH_API_SERVER,
    oldest="1.34",
    sources=(
        Release(
            name="kubernetes",
            version="1.35.8",
            archive="https://dl.k8s.io/v{version}/kubernetes-server-{system}-{processor}.tar.gz",
            files=tuple(f"server/bin/{name}" for name in ("kube-apiserver", *WITH_API_SERVER)),
            checksums="{archive}.sha512",
            pinned={
                "linux-amd64": "e7817aa41a95b4a14966c2ec99f4b37cf2cb75809a9d427bffa3ead127bef51d"
                "778b8b1c937efa940b05dd670e82c88b6f474e975827e37ff900ffdd2cfb63ed",
                "linux-arm64": "88aef6f356ac84577b5608a3dc06cef0ca1b0c1a0390da89807900e5ad0a13da"
                "897232d69596e913578ba6ea29c4bda53bbd80882fd1410502d0bbbadb13a86c",
            },
        ),
        CondaPackages(
            version="1.34.3",
            executable="kube-apiserver",
            packages={
                "kubernetes-server": (
                    "631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907"
                ),
                "kubernetes-node": (
                    "d1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16"
                ),
                "kubernetes-client": (
                    "1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e"
                ),
            },
        ),
    ),
)
ETCD = Tool(
    name="etcd",
    on_path=("etcd",),
    oldest="3.4.16",
    sources=(
        Release(
            name="etcd",
            version="3.6.14",
            archive=on_github("etcd-io/etcd", "etcd-v{version}-{system}-{processor}.tar.gz"),
            files=("etcd",),
            checksums=on_github("etcd-io/etcd", "SHA256SUMS"),
            pinned={
                "linux-amd64": "ffe840ff9295808e88cce2794a18a5ac87f12a5203c8314d0bf6aa119b41bac5",
                "linux-arm64": "fa1b80565ee6fc2df1ae6f57a508b221f3ecc7d591c317c581cd8281b0842b3e",
            },
        ),
        CondaPackages(
            version="3.4.16",
            executable="etcd",
            packages={"etcd": "0ecaf7feef2caa0eb0d9f7fb5054c40a54d269167020ec870f8697617361e8a4"},
        ),
    ),
)
CLICKHOUSE = Tool(
    name="clickhouse",
    on_path=("clickhouse",),
    series="26.8",  # the configuration of pods follows the tag of their image
    version_arguments=("server", "--version"),
    sources=(
        Release(
            name="clickhouse",
            version="26.8.40.7",
            archive="https://packages.clickhouse.com/tgz/lts/clickhouse-common-static-{version}-{processor}.tgz",
            files=("usr/bin/clickhouse",),
            checksums="{archive}.sha512",
        ),
    ),
)
"""One binary is the server and Keeper."""
BUBBLEWRAP = Tool(
    name="bubblewrap",
    on_path=("bwrap",),
    sources=(
        CondaPackages(
            version="0.11.1",
            executable="bwrap",
            packages={
                "bubblewrap": "63cba44b69dc6c5685d393b9a9354c775519f9dc5cbf3429e1c5a31350479133"
            },
        ),
        DebianPackage(name="bubblewrap", executable="usr/bin/bwrap"),
    ),
)
PROMETHEUS = Tool(
    name="prometheus",
    on_path=("prometheus",),
    companions=("promtool",),
    sources=(
        like_prometheus("prometheus/prometheus", "3.13.5", "prometheus", "promtool"),
        DebianPackage(name="prometheus", executable="usr/bin/prometheus"),
    ),
)
ALERTMANAGER = Tool(
    name="alertmanager",
    on_path=("alertmanager", "prometheus-alertmanager"),
    companions=("amtool",),
    sources=(
        like_prometheus("prometheus/alertmanager", "0.34.2", "alertmanager", "amtool"),
        DebianPackage(name="prometheus-alertmanager", executable="usr/bin/prometheus-alertmanager"),
    ),
)
HAPROXY = Tool(
    name="haproxy",
    on_path=("haproxy",),
    version_arguments=("-v",),
    sources=(
        DebianPackage(name="haproxy", executable="usr/sbin/haproxy", scope=Scope.WITH_MISSING),
    ),
)
HAPROXY_TESTING = from_testing("haproxy", "usr/sbin/haproxy")
PROMETHEUS_TESTING = from_testing("prometheus", "usr/bin/prometheus", "usr/bin/promtool")
MARIADB = Tool(
    name="mariadb",
    sources=(
        DebianPackage(
            name="mariadb-server-core", executable="usr/sbin/mariadbd", scope=Scope.WITH_MISSING
        ),
    ),
)
MARIADB_CLIENT = Tool(
    name="mariadb-client",
    sources=(
        DebianPackage(
            name="mariadb-client-core", executable="usr/bin/mariadb", scope=Scope.WITH_MISSING
        ),
    ),
)
MYSQL_CLIENT = Tool(
    name="mysql-client",
    sources=(
        CondaEnvironment(
            version="9.7.1",
            executable="mysql",
            packages={
                "mysql-client": "28225e70021d1da96495070783b497318ae114913d5426a784d5fbeec912e492"
            },
        ),
    ),
)
"""Oracle's. On PATH, `mysql` is often MariaDB's."""
THANOS = Tool(
    name="thanos",
    on_path=("thanos",),
    oldest=go_tools.THANOS.version,
    sources=(
        like_prometheus("thanos-io/thanos", go_tools.THANOS.version, "thanos"),
        go_tools.THANOS,
    ),
)
OTEL_COLLECTOR = Tool(
    name="otelcol",
    on_path=("otelcol-contrib",),
    oldest=go_tools.OTEL_COLLECTOR.version,
    sources=(
        Release(
            name="otelcol",
            version=go_tools.OTEL_COLLECTOR.version,
            archive=on_github(
                "open-telemetry/opentelemetry-collector-releases",
                "otelcol-contrib_{version}_{system}_{processor}.tar.gz",
            ),
            files=("otelcol-contrib",),
            checksums="{archive}.sha256",
        ),
        go_tools.OTEL_COLLECTOR,
    ),
)
ACTIONLINT = Tool(
    name="actionlint",
    on_path=("actionlint",),
    oldest="1.7.12",
    sources=(
        Release(
            name="actionlint",
            version="1.7.12",
            archive=on_github(
                "rhysd/actionlint", "actionlint_{version}_{system}_{processor}.tar.gz"
            ),
            files=("actionlint",),
            checksums=on_github("rhysd/actionlint", "actionlint_{version}_checksums.txt"),
            pinned={
                "linux-amd64": "8aca8db96f1b94770f1b0d72b6dddcb1ebb8123cb3712530b08cc387b349a3d8",
                "linux-arm64": "325e971b6ba9bfa504672e29be93c24981eeb1c07576d730e9f7c8805afff0c6",
            },
        ),
        CondaPackages(
            version="1.7.12",
            executable="actionlint",
            packages={
                "actionlint": "1fff5ee0d83045ef90104ca83f52b4c44feb4ab2036fc7903fe9733f50721209"
            },
        ),
    ),
)
JAVA = Tool(
    name="java",
    on_path=("java",),
    oldest="25",
    sources=(
        CondaEnvironment(
            version="25.0.2",
            executable="java",
            packages={
                "openjdk": "703aa71462f1b7b8804e1ba6f2663073c47808c693e8a912eb0ce3191ebe90fb"
            },
        ),
    ),
)
KAFKA = Tool(
    name="kafka",
    sources=(
        MavenJars(
            artifact="kafka_2.13", version="4.1.0", lock=Path(__file__).with_name("kafka.lock")
        ),
    ),
)
"""The broker's jar, in the folder of its class path."""
OLDEST_PYTHON = python("3.14.8", "32a39d6b85fd55d9949ea48d63887bef0dc61dca46d9844d4b409eb993460617")
"""The control image has this one."""
NEWEST_PYTHON = python("3.15.1", "4e6119d277912509cfb7d68788533ca6d53e30322ff0fdcf4d8bafd60b0d6f2d")
"""The guide to the first deployment is tested on both."""
POSTGRESQL = Tool(
    name="postgresql",
    on_path=("postgres",),
    companions=("initdb", "psql"),
    oldest="18",
    sources=(
        CondaEnvironment(
            version="18.6",
            executable="postgres",
            packages={
                "postgresql": "e764d45ed304b00810b66aed3dda1cabfe81e724455ad91217fcb83fc3f9f5c5"
            },
        ),
    ),
)
AWS_CLI = Tool(
    name="aws",
    sources=(
        CondaEnvironment(
            version="2.36.47",
            executable="aws",
            packages={"awscli": "d1bab91421c81122f7875aff86bfe65228985947fb0bcaafd0f9dbad90988db6"},
        ),
    ),
)
"""The commands of docs/disaster-recovery.md need this."""
DEBEZIUM = Tool(
    name="debezium",
    sources=(
        DebeziumServer(
            version="3.6.0.Final",
            checksum="901ce7b0b75b4dafaac4aa57dac6dfcad5937f96fb7159e25d22759bbf5192e4",
            java=JAVA,
        ),
    ),
)
NODE = Tool(
    name="node",
    on_path=("node",),
    companions=("npm",),
    oldest="26",
    sources=(
        CondaEnvironment(
            version="26.10.0",
            executable="node",
            packages={"nodejs": "ea1ae98c7352198d6d6a4027f4a60d2b634e05d5fd6f0b97e72fc6c16712b2c7"},
        ),
    ),
)
AZURITE = Tool(name="azurite", sources=(NpmPackage(name="azurite", version="3.37.0", node=NODE),))
"""Azurite is never taken from PATH: local/azure/storage/behind_gateway.js needs this version."""
AZURERM = Tool(
    name="terraform-provider-azurerm",
    sources=(
        CondaProvider(
            version="4.74.0",
            packages={
                "terraform-provider-azurerm": (
                    "4e27e87d9a8020f281d29ce89740d35e6930e041e02ca248bc2f75512e81cda8"
                )
            },
        ),
    ),
)
"""The newest on conda-forge. Users get a later one: docs/decisions/0113-local-azure.md."""
SEAWEEDFS = Tool(
    name="seaweedfs",
    sources=(
        CondaPackages(
            version="4.18",
            executable="weed",
            packages={
                "seaweedfs": "9267bfd6eaa3b3c0fd8278f28cca98b8f63c8593b1ab02b309aad26043445288"
            },
        ),
    ),
)
"""A genuine S3 server, for the deployment into an existing cluster."""
KUBE_STATE_METRICS = only_built(go_tools.KUBE_STATE_METRICS)
CERT_MANAGER = only_built(go_tools.CERT_MANAGER)
EXTERNAL_DNS = only_built(go_tools.EXTERNAL_DNS)
HELM_TEMPLATE = only_built(go_tools.HELM_TEMPLATE)
KUBERNETES_PROVIDER = only_built(go_tools.KUBERNETES_PROVIDER)
TAILSCALE = only_built(go_tools.TAILSCALE)
NETWORK_POLICIES = only_built(go_tools.NETWORK_POLICIES)
COREDNS = only_built(go_tools.COREDNS)
PAUSE = only_built(go_tools.PAUSE)

TOOLS = {tool.name: tool for tool in list(globals().values()) if isinstance(tool, Tool)}
