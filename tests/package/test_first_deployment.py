"""The guide to the first deployment, typed as it stands, against the local cloud."""

from __future__ import annotations

import json
import re
import subprocess
import tomllib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from zipfile import ZipFile

import boto3
import pytest
from packaging.specifiers import SpecifierSet

from clickhouse_byoc.components.kubernetes.images import LOCAL_CONTROL
from clickhouse_byoc.local import catalog
from clickhouse_byoc.local.instance import find_instance, write_atomically
from tests.infra.images.base_image import base
from tests.infra.images.registry_server import registry
from tests.package import workstation
from tests.package.first_project import HERE, approve_registry, exempt_trial, fill_in, replaced
from tests.package.installation import (
    add_folders_with_our_names,
    checkout,
    cloud,
    install,
    wheel,
)
from tests.package.shell import Shell
from tests.package.wheel import PROJECT
from tests.programs import program
from tests.stack.checkout import REGION

__all__ = ["checkout", "cloud", "wheel"]
pytestmark = [pytest.mark.stack, pytest.mark.timeout(2400)]

PAGE = PROJECT / "docs" / "first-deployment.md"
PACKAGE = tomllib.loads((PROJECT / "pyproject.toml").read_text())["project"]
BUCKET, KEY_ALIAS = "acme-pulumi-state", "alias/acme-pulumi"
ECR = "111111111111.dkr.ecr.eu-central-1.amazonaws.com"


@dataclass(frozen=True, kw_only=True)
class Reader:
    python: str
    choices: tuple[str, ...]
    """Among the blocks of the page that follow a paragraph which begins in bold."""


READERS = {
    "oldest": Reader(python=catalog.OLDEST_PYTHON.name, choices=("From Git", "With a passphrase")),
    "newest": Reader(python=catalog.NEWEST_PYTHON.name, choices=("From a wheel", "With a KMS key")),
}


def sections(reader: Reader, replacements: Mapping[str, str]) -> list[list[str]]:
    """The commands below each heading of the page."""
    found, taken = [], []
    for part in PAGE.read_text().split("\n## ")[1:]:
        lines: list[str] = []
        for before, block in re.findall(r"(.*?)\n\n```sh\n(.*?)```", part, re.DOTALL):
            choice = re.match(r"\*\*([\w ]+)", before.rpartition("\n\n")[2])
            if choice is None or choice[1] in reader.choices:
                lines += replaced(block, replacements).splitlines()
                taken += [choice[1]] if choice else []
        found += [lines] if lines else []
    assert tuple(taken) == reader.choices
    return found


@pytest.fixture
def address(cloud: Path, tmp_path: Path) -> Iterator[str]:
    """Of a registry in place of ECR, whose image `control` the local nodes know."""
    instance = find_instance(cloud)
    assert instance
    with registry(tmp_path) as found:
        images = json.loads(instance.images_file.read_text())
        images[f"{found}/{LOCAL_CONTROL}"] = images[LOCAL_CONTROL]
        write_atomically(instance.images_file, json.dumps(images))
        yield found


def open_shell(reader: Reader, cloud: Path, folder: Path) -> Shell:
    """With what the page lists before its first step, and with the package's dependencies."""
    variables = json.loads((cloud / ".byoc" / "local" / "env.json").read_text())
    session = boto3.Session(
        variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"], region_name=REGION
    )
    s3, kms = (session.client(n, endpoint_url=variables["AWS_ENDPOINT_URL"]) for n in ("s3", "kms"))
    s3.create_bucket(Bucket=BUCKET)
    kms.create_alias(AliasName=KEY_ALIAS, TargetKeyId=kms.create_key()["KeyMetadata"]["KeyId"])
    home = folder / "home"
    env = workstation.set_up(home, program(reader.python), variables)
    assert set(env) & set(variables) <= set(workstation.OFFLINE)
    install(home / "tools" / "python3", home / "byoc-python", *PACKAGE["dependencies"])
    return Shell.opened(folder / "shell", home, env)


def test_the_readers_have_the_oldest_and_the_newest_python_that_the_package_allows() -> None:
    allowed = list(SpecifierSet(PACKAGE["requires-python"]).filter(f"3.{n}" for n in range(50)))
    assert [each.python for each in READERS.values()] == [f"python{allowed[n]}" for n in (0, -1)]
    assert f"Python {allowed[0]} to {allowed[-1]}," in PAGE.read_text()


@pytest.mark.parametrize("reader", READERS.values(), ids=READERS.keys())
def test_the_page_leads_to_a_query_and_back(
    reader: Reader, checkout: Path, wheel: Path, cloud: Path, address: str, tmp_path: Path
) -> None:
    shell = open_shell(reader, cloud, tmp_path)
    replacements = {
        "./WHEEL": str(wheel),
        "ssh://HOST/PATH.git": checkout.as_uri(),
        "aws sso login\n": "",  # the profile has a key
        "byoc image build": f"byoc image build --base {base(tmp_path, 'PYTHON_VERSION=3.14.8')}",
        ECR: address,
        **HERE,
    }
    create, check, stack, deploy, query, undo = sections(reader, replacements)
    shell.type(*create)
    project = shell.folder
    assert reader.python.removeprefix("python") in shell.type("python --version")
    require_the_same_product(project, checkout, wheel, reader)
    add_folders_with_our_names(project)
    fill_in(project / "Pulumi.acme.yaml")
    exempt_trial(project / "policies" / "config.json", "acme")
    approve_registry(project / "policies" / "config.json", address)
    shell.type(*check)
    assert "byoc-bucket-protected" in shell.type("byoc policy list")

    shell.type(*stack)
    assert f"{address}/{LOCAL_CONTROL}:" in (project / "Pulumi.acme.yaml").read_text()
    shell.type(*deploy)
    assert shell.type(*query).split()[-1] == "42"

    assert "unchanged" in shell.type("pulumi preview --non-interactive --expect-no-changes")
    shell.type("pulumi up --yes --skip-preview --non-interactive")
    shell.type(*undo)


def require_the_same_product(project: Path, checkout: Path, wheel: Path, reader: Reader) -> None:
    """What the project's pipelines install."""
    line = (project / "requirements.txt").read_text().strip()
    if "From Git" in reader.choices:
        commit = subprocess.check_output(["git", "-C", checkout, "rev-parse", "HEAD"], text=True)
        assert line == f"clickhouse-byoc @ git+{checkout.as_uri()}@{commit.strip()}"
        return
    with ZipFile(project / line) as copy, ZipFile(wheel) as original:
        assert checksums(copy) == checksums(original)
    pip = [project / ".venv" / "bin" / "pip", "install", "--quiet", "--no-compile", "--no-index"]
    target = ["--no-deps", "--target", project.parent / "in-a-pipeline"]
    subprocess.run([*pip, *target, "-r", "requirements.txt"], cwd=project, check=True)


def checksums(wheel: ZipFile) -> dict[str, int]:
    return {each.filename: each.CRC for each in wheel.infolist() if "/RECORD" not in each.filename}
