"""A reader of docs/kubernetes.md, who has installed the wheel and types the page's commands."""

from __future__ import annotations

import json
import shutil
import sys
from dataclasses import dataclass
from pathlib import Path

import yaml

from clickhouse_byoc.components.kubernetes.images import LOCAL_CONTROL
from clickhouse_byoc.local.instance import Instance, write_atomically
from tests.guides import code_blocks, section
from tests.infra.images.base_image import base
from tests.package.first_project import approve_registry, replaced
from tests.package.installation import install
from tests.package.shell import Shell
from tests.package.wheel import build_wheel, copy_sources
from tests.stack.checkout import Checkout

NAME = "acme"
DEPLOY = section("kubernetes.md", "Deploy")
HERE = {
    "prod": "local",
    "fast": "standard",
    "https://store.example.com": "https://seaweedfs.storage.svc:8333",
    "acme-data": "local-data",
    "acme-backups": "local-backups",
}
"""What the local cluster has in place of the reader's own context, storage class and store."""


@dataclass(frozen=True, kw_only=True)
class Project(Checkout):
    """The folder of `byoc new`. The local cluster belongs to the checkout `local`."""

    local: Checkout

    def stack_env(self) -> dict[str, str]:
        return dict(self.env)

    @property
    def instance(self) -> Instance:
        return self.local.instance

    @property
    def stack_name(self) -> str:
        return NAME

    @property
    def state_dir(self) -> Path:
        return self.local.state_dir


def open_shell(local: Checkout, folder: Path) -> Shell:
    """With the package without extras, a kubeconfig, and a Pulumi backend that has no stack."""
    copy_sources(folder / "sources")
    install(sys.executable, folder / "python", str(build_wheel(folder / "sources", folder)))
    (folder / "state").mkdir()
    env = local.stack_env() | {"PULUMI_BACKEND_URL": (folder / "state").as_uri()}
    env["PATH"] = env["PATH"].replace(str(local.folder / ".venv"), str(folder / "python"))
    del env["BYOC_STACK"]
    shell = Shell.opened(folder / "shell", folder, env)
    assert shell.type("command -v byoc").strip() == str(folder / "python" / "bin" / "byoc")
    return shell


def create_project(shell: Shell, local: Checkout, keys: tuple[str, str]) -> Project:
    """The page's stack file, with the further settings of `make up CLOUD=kubernetes`."""
    for name, text in zip(("access_key_id", "secret_access_key"), keys, strict=True):
        (shell.folder / name).write_text(f"{text}\n")
    shell.type(code_blocks(DEPLOY, "sh")[0])
    [text] = code_blocks(DEPLOY, "yaml")
    config = yaml.safe_load((local.folder / "Pulumi.local-kubernetes.yaml").read_text())["config"]
    for key, value in yaml.safe_load(replaced(text, HERE))["config"].items():
        config[key] = config[key] | value if isinstance(value, dict) else value
    authority = shutil.copy(local.folder / config["byoc:storage"]["caFile"], shell.folder)
    config["byoc:storage"]["caFile"] = Path(authority).name
    (shell.folder / f"Pulumi.{NAME}.yaml").write_text(yaml.safe_dump({"config": config}))
    return Project(folder=shell.folder, env=dict(shell.env), cloud=local.cloud, local=local)


def push_image(shell: Shell, project: Project, registry: str) -> None:
    """The local nodes run their own copy of the image, under whatever name it has."""
    file = project.instance.images_file
    images = json.loads(file.read_text())
    images[f"{registry}/byoc/control"] = images[LOCAL_CONTROL]
    write_atomically(file, json.dumps(images))
    offline = base(project.folder.parent, "PYTHON_VERSION=3.14.8")
    here = {"registry.example.com": registry, "image build": f"image build --base {offline}"}
    shell.type(replaced(code_blocks(DEPLOY, "sh")[1], here))
    assert f"{registry}/byoc/control:" in (project.folder / f"Pulumi.{NAME}.yaml").read_text()
    assert "policies/config.json" in project.byoc("up", "--yes").err
    settings = project.folder / "policies" / "config.json"
    approve_registry(settings, registry)
    settings.write_text(settings.read_text().replace("local-kubernetes", NAME))  # its exemptions


def deploy(shell: Shell) -> str:
    """Returns what the commands print. No terminal can answer the question of `byoc up`."""
    _, _, last = code_blocks(DEPLOY, "sh")
    return shell.type(replaced(last, {"byoc up": "byoc up --yes"}))
