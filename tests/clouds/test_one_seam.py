"""Only the folder of a cloud knows that cloud."""

from __future__ import annotations

import ast
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path

import pytest

from clickhouse_byoc.common.clouds import Cloud, CloudPart, import_cloud

ROOT = Path(__file__).parents[2]
CLOUDS = {"aws": {"boto3", "botocore"}, "gcp": {"google", "googleapiclient"}, "azure": {"azure"}}
SDKS = set().union(*CLOUDS.values())
SHARED = ("clickhouse_byoc", "components/kubernetes")
CLOUD_FACT = re.compile(
    r"\b(aws|gcp|azure):[\w/]|\barn:|amazonaws\.com|googleapis\.com|gserviceaccount|\bgke\.io"
    r"|/aws-|X-Amz-|\b(AWS(?!_ERROR\b)|GOOGLE|AZURE(?!_BLOB_STORAGE_ERROR))_[A-Z]"
)
NAME_A_CLOUD = {
    "clickhouse_byoc/common/clouds.py",  # the registration
    "clickhouse_byoc/cli/config.py",  # the date of the table of EKS releases
    "clickhouse_byoc/cli/main.py",  # a credential helper must start without the CLI's imports
    "clickhouse_byoc/server/provisioning/clouds.py",  # the clouds of ClickHouse Cloud's API
}


@cache
def parsed(source: str) -> ast.Module:
    return ast.parse(source)


def conditions(source: str) -> Iterator[str]:
    """Comparisons with the name of a cloud, and imports of its SDK."""
    for node in ast.walk(parsed(source)):
        match node:
            case ast.Compare() if any(map(names_cloud, [node.left, *node.comparators])):
                yield f"line {node.lineno}: {ast.unparse(node)}"
            case ast.MatchValue() if names_cloud(node.value):
                yield f"line {node.lineno}: case {ast.unparse(node)}"
            case ast.Import() if SDKS & {each.name.partition(".")[0] for each in node.names}:
                yield f"line {node.lineno}: {ast.unparse(node)}"
            case ast.ImportFrom() if (node.module or "").partition(".")[0] in SDKS:
                yield f"line {node.lineno}: {ast.unparse(node)}"


def names_cloud(value: ast.AST) -> bool:
    match value:
        case ast.Constant(str() as text):
            return text in CLOUDS
        case ast.Attribute() | ast.Name():
            name = value.attr if isinstance(value, ast.Attribute) else value.id
            return name in {cloud.upper() for cloud in CLOUDS}
        case ast.Tuple() | ast.List() | ast.Set():
            return any(map(names_cloud, value.elts))
    return False


def cloud_facts(source: str) -> Iterator[str]:
    """Resource types, ARNs, hosts and variables of a cloud. Docstrings may mention them."""
    for node in strings(parsed(source)):
        if CLOUD_FACT.search(str(node.value)):
            yield f"line {node.lineno}: {node.value!r}"


def cloud_choices(source: str) -> Iterator[str]:
    """Names of clouds as values, and imports from their folders."""
    tree = parsed(source)
    for text in strings(tree):
        if text.value in CLOUDS:
            yield f"line {text.lineno}: {text.value!r}"
    for node in ast.walk(tree):
        if isinstance(node, ast.Import | ast.ImportFrom):
            paths = [getattr(node, "module", None) or "", *(each.name for each in node.names)]
            if CLOUDS.keys() & {part for path in paths for part in path.split(".")}:
                yield f"line {node.lineno}: {ast.unparse(node)}"


def strings(node: ast.AST) -> Iterator[ast.Constant]:
    """Skips docstrings, and `Literal` types, which list the values of a published API."""
    match node:
        case ast.Expr(ast.Constant()) | ast.Subscript(ast.Name("Literal")):
            return
        case ast.Constant(str()):
            yield node
    for child in ast.iter_child_nodes(node):
        yield from strings(child)


def findings(check: Callable[[str], Iterator[str]]) -> dict[str, list[str]]:
    """By file, for all shared code."""
    files = [file.relative_to(ROOT) for top in SHARED for file in (ROOT / top).rglob("*.py")]
    return {
        str(file): found
        for file in files
        if file.name != "earlier_names.py"
        and not CLOUDS.keys() & set(file.parts)
        and not file.is_relative_to("clickhouse_byoc/clouds/kubernetes")  # it uses the S3 clients
        and (found := [*check((ROOT / file).read_text())])
    }


def test_shared_code_has_no_condition_on_the_cloud() -> None:
    assert findings(conditions) == {}


def test_shared_code_has_no_facts_of_a_cloud() -> None:
    found = findings(cloud_facts)
    [pattern] = found.pop("clickhouse_byoc/contract/backup_plan.py")
    assert "ClickHouseAccessRole" in pattern, "it validates the released field `roleArn`"
    [example] = found.pop("clickhouse_byoc/cli/image.py")
    assert "For example" in example
    assert found == {}


def test_shared_code_reaches_a_cloud_through_the_registration() -> None:
    assert findings(cloud_choices).keys() == NAME_A_CLOUD


@pytest.mark.parametrize(("cloud", "part"), [(c, part) for part in CloudPart for c in part.clouds])
def test_every_cloud_has_every_part(cloud: Cloud, part: CloudPart) -> None:
    assert f".{cloud}." in import_cloud(cloud, part).__name__


@pytest.mark.parametrize("part", CloudPart)
def test_only_its_own_layer_imports_a_part(part: CloudPart) -> None:
    """import-linter does not see these imports."""
    package = ROOT / "clickhouse_byoc"
    files = [file for top in package.iterdir() for file in top.rglob("*.py")]
    users = [file for file in files if f"CloudPart.{part.name}" in file.read_text()]
    assert {file.relative_to(package).parts[0] for file in users} == {part.split(".")[0]}


@pytest.mark.parametrize(
    ("check", "source"),
    [
        (cloud_facts, "HOLDERS = {'aws:s3/bucket:Bucket': 'objects'}"),
        (cloud_facts, "skipped = ['**gcp:storage/bucket:Bucket::**']"),
        (cloud_facts, "is_arn = name.startswith('arn:')"),
        (cloud_facts, "url = f'https://s3.{region}.amazonaws.com'"),
        (cloud_facts, "region = environment['AWS_REGION']"),
        (cloud_facts, "notes = {'networking.gke.io/load-balancer-type': 'Internal'}"),
        (cloud_choices, "cloud = facts.get('cloud', 'aws')"),
        (cloud_choices, "from clickhouse_byoc.operations.aws.profile import use_profile"),
        (cloud_choices, "from clickhouse_byoc.clouds import gcp"),
    ],
)
def test_facts_and_choices_are_recognized(
    check: Callable[[str], Iterator[str]], source: str
) -> None:
    assert len(list(check(source))) == 1


@pytest.mark.parametrize(
    "source",
    [
        "if cloud == 'gcp': pass",
        "x = 1 if facts['cloud'] in ('aws', 'azure') else 2",
        "if deployment.cloud is Cloud.GCP: pass",
        "match cloud:\n    case Cloud.AWS: pass",
        "def f():\n    from google.cloud import storage",
        "import boto3",
    ],
)
def test_conditions_are_recognized(source: str) -> None:
    assert len(list(conditions(source))) == 1


PROGRAMS = """
import contextlib, sys
import clickhouse_byoc.controller.__main__, clickhouse_byoc.telemetry.state_exporter
import clickhouse_byoc.telemetry.usage_scraper, clickhouse_byoc.data_keys.__main__
from clickhouse_byoc.clouds.cloud import find_cloud
from clickhouse_byoc.clouds.destination import Destination
cloud, there = find_cloud(sys.argv[1]), Destination(name="projects/p/topics/t", region="r")
cloud.servers("eu-west-1"), cloud.backup_store(), cloud.data_keys(lambda: None)
with contextlib.suppress(NotImplementedError):  # an existing cluster sends no telemetry
    cloud.usage_store(there, ""), cloud.state_sender(there)
print(*sorted(name for name in sys.modules if name.partition(".")[0] in sys.argv[2:]))
"""


@pytest.mark.parametrize("cloud", Cloud)
def test_programs_load_only_the_sdk_of_their_cloud(cloud: str) -> None:
    others = SDKS - CLOUDS.get(cloud, CLOUDS["aws"])  # any other cluster has S3
    done = subprocess.run(
        [sys.executable, "-c", PROGRAMS, cloud, *others],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stdout.strip()) == (0, ""), done.stderr
