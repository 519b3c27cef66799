"""The guide to the first deployment, typed as it stands, against the local cloud."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from tests.package.shell import Shell
from tests.package.test_new_project import FILLED
from tests.package.wheel import PROJECT, copy_sources
from tests.stack.checkout import shell_env

pytestmark = [pytest.mark.stack, pytest.mark.timeout(2400)]

PAGE = PROJECT / "docs" / "first-deployment.md"
LOGINS = ("aws sso login", "pulumi login")
HERE = {
    "eu-central-1": "us-east-1",
    "eu-central-1a": "us-east-1a",
    "eu-central-1b": "us-east-1b",
    "eu-central-1c": "us-east-1c",
    "198.51.100.0/24": "11.22.33.0/24",  # EKS refuses networks that are kept for documentation
}
"""What the local cloud has in place of a user's own region and network."""

LIGHTER = {
    "byoc:storage": {"removal": "disposable"},
    "byoc:platform": {"awaitWorkloads": False},  # the local cloud has no program for some images
    "byoc:monitoring": {"enabled": False},
}


def sections() -> dict[str, list[str]]:
    """The commands below each heading of the page."""
    found: dict[str, list[str]] = {}
    for part in PAGE.read_text().split("\n## ")[1:]:
        blocks = re.findall(r"```sh\n(.*?)```", part, re.DOTALL)
        lines = [line for block in blocks for line in block.splitlines()]
        if lines:
            found[part.partition("\n")[0]] = [x for x in lines if not x.startswith(LOGINS)]
    return found


@pytest.fixture(scope="module")
def shell(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shell]:
    """In a checkout, beside an environment that holds what an installation downloads."""
    folder = tmp_path_factory.mktemp("first")
    checkout = folder / "checkout"
    copy_sources(checkout)
    git = ["git", "-C", checkout, "-c", "user.name=t", "-c", "user.email=t@example.com"]
    for words in (["init", "-q"], ["add", "--all"], ["commit", "-q", "--message", "all"]):
        subprocess.run([*git, *words], check=True)
    uv, python = Path(sys.executable).with_name("uv"), folder / "byoc-python"
    subprocess.run(
        [uv, "venv", "--quiet", "--seed", "--python", sys.executable, python], check=True
    )
    address = f"clickhouse-byoc[local] @ git+file://{checkout}"
    install = [uv, "pip", "install", "--quiet", "--python", python, "-c", "requirements.lock"]
    subprocess.run([*install, "setuptools", address], cwd=PROJECT, check=True)
    env = shell_env()
    # The page's `python3 -m venv` must be the Python that made the environment above.
    env["PATH"] = os.pathsep.join([str(Path(sys.base_prefix, "bin")), env["PATH"]])
    quick = {"PIP_NO_COMPILE": "1", "PIP_NO_BUILD_ISOLATION": "0", "PIP_QUIET": "1"}
    shell = Shell.opened(folder / "shell", checkout, {**env, **quick})
    yield shell
    if (shell.folder / "Pulumi.yaml").exists():
        shell.type("byoc local down")
        assert not (shell.folder / ".byoc").exists()


def fill_in(file: Path) -> None:
    text = file.read_text()
    for place, value in FILLED:
        text = text.replace(place, HERE.get(value, value))
    document = yaml.safe_load(text)
    document["config"] |= LIGHTER
    [warehouse] = document["config"]["byoc:warehouses"]
    warehouse |= {"keeper": {"replicas": 1}, "volumeGib": 10}
    warehouse["services"][0]["replicas"] = 2
    file.write_text(yaml.safe_dump(document, sort_keys=False))


def test_the_page_leads_to_a_query_and_back(shell: Shell) -> None:
    install, check, stack, deploy, query, undo = sections().values()
    shell.type(*install)
    project = shell.folder
    for name in ("infra", "local"):  # the user's own, which must not be taken for ours
        (project / name).mkdir()
        (project / name / "__init__.py").write_text("raise SystemExit('not this one')\n")
    fill_in(project / "Pulumi.acme.yaml")
    shell.type(*check)
    assert "byoc-bucket-protected" in shell.type("byoc policy list")

    shell.type("byoc local up", 'eval "$(byoc local env)"')  # in place of the logins
    shell.type(*stack)
    shell.type(*deploy)
    assert shell.type(*query).split()[-1] == "42"

    planned = shell.type("pulumi preview --non-interactive --expect-no-changes")
    assert "unchanged" in planned
    shell.type("pulumi up --yes --skip-preview --non-interactive")
    shell.type(*undo)
