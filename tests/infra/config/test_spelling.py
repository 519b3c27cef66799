"""Stack files as people write them: one meaning is accepted, a lost one refused with its cause."""

from datetime import date
from pathlib import Path
from typing import Any

import pytest

from clickhouse_byoc.infra.config import AwsStackConfig, ConfigError, load_file
from clickhouse_byoc.infra.config.document import from_file, from_stack, literal_texts
from clickhouse_byoc.infra.config.parsing import parse

FILE = """config:
  byoc:name: acme
  byoc:region: us-east-1
  byoc:account: "111111111111"
  byoc:network:
    zones: [us-east-1a, us-east-1b, us-east-1c]
"""
ACCOUNT = 'byoc:account: "111111111111"'
ZONES = "    zones: [us-east-1a, us-east-1b, us-east-1c]\n"
WAREHOUSE = "  byoc:warehouses: [{name: main, services: [{name: a, role: primary}], %s}]\n"
POOLS = """  byoc:cluster:
    nodePools:
      - {name: system, purpose: system, instanceTypes: [m6i.xlarge]}
      - {name: workload, purpose: workload, %s}
"""


def written(folder: Path, text: str | bytes) -> Path:
    file = folder / "Pulumi.acme.yaml"
    file.write_bytes(text if isinstance(text, bytes) else text.encode())
    return file


def read(folder: Path, text: str | bytes) -> AwsStackConfig:
    return load_file(written(folder, text))


def refusal(folder: Path, text: str | bytes) -> str:
    with pytest.raises(ConfigError) as refused:
        read(folder, text)
    return str(refused.value)


def at(config: Any, path: str) -> Any:
    for part in path.split("."):
        config = config[part] if isinstance(config, dict) else getattr(config, part)
        config = config[0] if isinstance(config, tuple) else config
    return str(config)


ACCEPTED = {
    "a Kubernetes version without quotes": (
        FILE + "  byoc:cluster: {version: 1.34}\n", "cluster.version", "1.34",
    ),
    "a ClickHouse version without quotes": (
        FILE + WAREHOUSE % "version: 26.9", "warehouses.version", "26.9",
    ),
    "a number as a tag": (FILE + "  byoc:tags: {cost-center: 4711}\n", "tags.cost-center", "4711"),
    "a time as a tag": (FILE + "  byoc:tags: {stop-at: 18:30}\n", "tags.stop-at", "18:30"),
    "a word that YAML 1.1 takes for false": (FILE + "  byoc:tags: {x: no}\n", "tags.x", "no"),
    "a switch as a tag": (FILE + "  byoc:tags: {backup: true}\n", "tags.backup", "true"),
    "a space after a network": (
        FILE + '    cidr: "10.40.0.0/16 "\n', "network.cidr", "10.40.0.0/16",
    ),
    "a space after a name": (FILE.replace("acme", '" acme "'), "name", "acme"),
    "one network that is no list": (
        FILE + "  byoc:cluster: {apiAllowedCidrs: 198.51.100.0/24}\n",
        "cluster.api_allowed_cidrs", "198.51.100.0/24",
    ),
    "one warehouse that is no list": (
        FILE + "  byoc:warehouses: {name: main, services: {name: a, role: primary}}\n",
        "warehouses.services.name", "a",
    ),
    "a day by its whole name": (
        FILE + WAREHOUSE % "maintenanceWindow: {weekday: sunday, startHourUtc: 06}",
        "warehouses.maintenance_window.weekday", "Sun",
    ),
    "a choice in capitals": (FILE + "    egress: SINGLENAT\n", "network.egress", "singleNat"),
    "a region in capitals": (FILE.replace("us-east-1\n", "US-East-1\n"), "region", "us-east-1"),
    "a zone in capitals": (FILE.replace("us-east-1a", "US-EAST-1A"), "network.zones", "us-east-1a"),
    "a key without a value": (
        FILE + "    cidr:\n  byoc:tags:\n  byoc:peering:\n", "network.cidr", "10.0.0.0/16",
    ),
    "an accent apart from its letter": (
        FILE + "  byoc:tags: {team: Zoe\u0308}\n", "tags.team", "Zo\u00eb",
    ),
    "a section as JSON in quotes": (
        FILE + """  byoc:tags: '{"team": "data"}'\n""", "tags.team", "data",
    ),
}  # fmt: skip


@pytest.mark.parametrize(("text", "path", "value"), ACCEPTED.values(), ids=ACCEPTED.keys())
def test_what_has_one_meaning_is_accepted(tmp_path: Path, text: str, path: str, value: str) -> None:
    assert at(read(tmp_path, text), path) == value


def test_an_instance_type_is_read_in_any_letter_case(tmp_path: Path) -> None:
    config = read(tmp_path, FILE + POOLS % "instanceTypes: M7G.XLarge")
    assert config.cluster.node_pools[1].instance_types == ("m7g.xlarge",)


def test_a_release_has_the_day_that_stands_in_the_file(tmp_path: Path) -> None:
    config = read(tmp_path, FILE + '  byoc:platform: {releases: {"26.10": 2026-10-28}}\n')
    assert config.platform.releases == {"26.10": date(2026, 10, 28)}


REFUSED = {
    "a version that ends in zero": (
        FILE + "  byoc:cluster: {version: 1.30}\n",
        ("byoc:cluster.version: 1.30 is", "drops the last zero", '"1.30", in quotes'),
    ),
    "a ClickHouse version that ends in zero": (
        FILE + WAREHOUSE % "version: 26.10", ("26.10 is", "drops the last zero", '"26.10"'),
    ),
    "a release that ends in zero": (
        FILE + "  byoc:platform: {releases: {26.10: 2026-10-28}}\n",
        ("byoc:platform.releases.26.10: 26.10 is", "drops the last zero", '"26.10"'),
    ),
    "an account that begins with zero": (
        FILE.replace('"111111111111"', "012345670123"),
        ("byoc:account: 012345670123 begins with 0", "octal", '"012345670123", in quotes'),
    ),
    "a tag that begins with zero": (
        FILE + "  byoc:tags: {cost-center: 00471}\n", ("00471 begins with 0", "octal", '"00471"'),
    ),
    "a tag that is a date": (
        FILE + "  byoc:tags: {until: 2026-10-28}\n", ("2026-10-28 is a date in YAML", "in quotes"),
    ),
    "a number of nodes that begins with zero": (
        FILE + POOLS % "instanceTypes: [m7g.xlarge], minNodes: 011",
        ("minNodes: 011 begins with 0", "octal number, 9", "Use 11 or 9."),
    ),
    "a network without its prefix": (
        FILE + "    cidr: 10.40.0.0\n", ("Use a CIDR block such as 10.40.0.0/16.",),
    ),
    "a VPC over the default service network": (
        FILE + "    cidr: 172.20.0.0/16\n",
        ('byoc:cluster.serviceCidr: the default "172.20.0.0/16" overlaps', "10.100.0.0/16"),
    ),
    "a date with dots": (
        FILE + '  byoc:platform: {releases: {"26.10": 28.10.2026}}\n',
        ('"28.10.2026" is not a date', "2026-10-28"),
    ),
    "a tab before a key": (FILE + "\tbyoc:tags: {}\n", ("line 7 is indented with a tab",)),
    "a key that is there twice": (
        FILE + "  byoc:name: other\n", ("line 7: duplicate key byoc:name, already used in line 2",),
    ),
    "the code page of Windows": (
        (FILE + "  byoc:tags: {team: Zo\u00eb}\n").encode("cp1252"),
        ("line 7 is not UTF-8; save the file as UTF-8",),
    ),
}  # fmt: skip


@pytest.mark.parametrize(("text", "parts"), REFUSED.values(), ids=REFUSED.keys())
def test_what_is_lost_or_wrong_is_refused_with_its_cause(
    tmp_path: Path, text: str | bytes, parts: tuple[str, ...]
) -> None:
    said = refusal(tmp_path, text)
    assert "1 problem," in said
    for part in parts:
        assert part in said


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_byte_order_mark_names_the_encoding(tmp_path: Path, encoding: str) -> None:
    text = FILE.replace("\n", "\r\n") + "  byoc:tags: {team: Zo\u00eb}\r\n"
    assert read(tmp_path, text.encode(encoding)).tags == {"team": "Zo\u00eb"}


# What the engine (3.255) hands to a program for the file beside it, recorded by `pulumi preview`.
HANDED = {
    "byoc:name": "acme",
    "byoc:region": "us-east-1",
    "byoc:account": "1402433619",
    "byoc:network": '{"zones":["us-east-1a","us-east-1b","us-east-1c"]}',
    "byoc:peering": "",
    "byoc:platform": '{"releases":{"26.1":"2026-10-28 00:00:00 +0000 UTC"}}',
    "byoc:tags": '{"a":4711,"b":313,"c":"18:30","d":"no","e":1.3,"f":100,"g":true}',
}
OF_FILE = FILE.replace('"111111111111"', "012345670123") + (
    "  byoc:peering:\n"
    "  byoc:platform: {releases: {26.10: 2026-10-28}}\n"
    "  byoc:tags: {a: 4711, b: 00471, c: 18:30, d: no, e: 1.30, f: 1.0e2, g: true}\n"
)


def test_a_file_is_read_as_the_engine_reads_it(tmp_path: Path) -> None:
    assert from_file(written(tmp_path, OF_FILE)).values == from_stack(HANDED, ()).values


def test_a_program_and_a_check_refuse_the_same(tmp_path: Path) -> None:
    file = written(tmp_path, OF_FILE)
    values = from_stack(HANDED, ()).values
    with pytest.raises(ConfigError) as refused:
        parse(values, source=file.name, typed=literal_texts(file, values))
    assert str(refused.value) == refusal(tmp_path, OF_FILE)
    assert len(refused.value.problems) == 5


def test_another_file_than_the_one_in_use_says_nothing(tmp_path: Path) -> None:
    file = written(tmp_path, FILE + "  byoc:tags: {a: 00471, b: 4711}\n")
    assert literal_texts(file, {"tags": {"a": 4711, "b": 4711}}).values == {("tags", "b"): "4711"}
    assert literal_texts(tmp_path / "none", {}).values == {}
