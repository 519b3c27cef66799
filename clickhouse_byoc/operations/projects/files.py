"""The files of a project folder that uses this installation.

Its pipelines are copies of the repository's own `.gitlab-ci.yml`, `.github` and `ci`.
"""

from __future__ import annotations

import shutil
import sys
from collections.abc import Iterator, Mapping
from importlib.metadata import distribution
from pathlib import Path
from typing import Annotated, Any

from clickhouse_byoc.common.clouds import DEFAULT_CLOUD, PUBLIC_CLOUDS
from clickhouse_byoc.common.folders import CODE, DISTRIBUTION, GITLAB, SHARED
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.projects.requirement import requirement, vendored_wheel, write_wheel

TEMPLATE = Path(__file__).with_name("template")
STACK_FILES = Path(__file__).with_name("stack_files")
"""A folder for each cloud."""
NAME = "NAME"
"""Placeholder for the deployment's name in the template's text and file names."""
PROGRAM = ("Pulumi.yaml", "__main__.py")
PACK = ("PulumiPolicy.yaml", "__main__.py")
CHECKOUT_JOBS = ("test", "permissions")
"""GitLab jobs to leave out, because they need the checkout's sources."""


def create_project(folder: Path, name: str, cloud: str) -> str | None:
    """Returns the path of the wheel that its pipelines install, if they need one."""
    check_cloud(cloud)
    check_name(name, cloud)
    if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
        raise InvalidRequestError(
            f"{folder} exists and is not empty.", "Choose another name or folder."
        )
    for file, text in files(name, cloud).items():
        target = folder / file
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(text, encoding="utf-8", newline="\n")
        if text.startswith("#!"):
            target.chmod(0o755)
    installed = distribution(DISTRIBUTION)
    if wheel := vendored_wheel(installed):
        write_wheel(installed, folder / wheel)
    use_installation(folder)
    return wheel


def write_program(folder: Path) -> None:
    """Puts only the Pulumi program into a folder, which uses this installation."""
    folder.mkdir(parents=True, exist_ok=True)
    for name in PROGRAM:
        file, text = folder / name, (TEMPLATE / name).read_text(encoding="utf-8")
        if not file.is_file() or file.read_text(encoding="utf-8") != text:  # it may be in use
            file.write_text(text, encoding="utf-8")
    use_installation(folder)


def write_policies(folder: Path, settings: str) -> None:
    """Puts the policy pack into a project's folder, with this text as its config.json."""
    (folder / "policies").mkdir(exist_ok=True)
    for name in PACK:
        shutil.copyfile(TEMPLATE / "policies" / name, folder / "policies" / name)
    (folder / "policies" / "config.json").write_text(settings, encoding="utf-8")


def stack_defaults(cloud: str = DEFAULT_CLOUD) -> dict[str, Any]:
    """The settings of the template's stack file, without `byoc:` and the example of a warehouse."""
    import yaml

    text = stack_template(cloud).read_text(encoding="utf-8")
    config = without_placeholders(yaml.safe_load(text)["config"])
    return {
        name.removeprefix("byoc:"): value
        for name, value in config.items()
        if name not in ("byoc:name", "byoc:tags", "byoc:labels", "byoc:warehouses")
    }


def stack_template(cloud: str) -> Path:
    return STACK_FILES / cloud / f"Pulumi.{NAME}.yaml"


def without_placeholders(value: Any) -> Any:
    """Removes placeholders such as <your public network>. Returns None if nothing is left."""
    if isinstance(value, str):
        return None if value.startswith("<") else value
    if isinstance(value, dict):
        found = {name: without_placeholders(each) for name, each in value.items()}
        return {name: each for name, each in found.items() if each is not None}
    if isinstance(value, list):
        return [each for each in map(without_placeholders, value) if each is not None] or None
    return value


def use_installation(folder: Path) -> None:
    link = folder / ".venv"
    if not link.is_symlink() or link.readlink() != Path(sys.prefix):
        link.unlink(missing_ok=True)
        link.symlink_to(sys.prefix)


def check_cloud(cloud: str) -> None:
    known = sorted(
        folder.name for folder in STACK_FILES.iterdir() if stack_template(folder.name).is_file()
    )
    if cloud not in known:
        raise InvalidRequestError(
            f"{cloud!r} is not a supported cloud.", f"Use {' or '.join(known)}."
        )


def check_name(name: str, cloud: str) -> None:
    from pydantic import TypeAdapter, ValidationError

    from clickhouse_byoc.infra.config.clouds import model_of

    allowed = model_of({"cloud": cloud}).model_fields["name"]
    try:
        TypeAdapter(Annotated[str, *allowed.metadata]).validate_python(name)
    except ValidationError as error:
        [problem] = error.errors()
        right = problem.get("ctx", {}).get("right")
        raise InvalidRequestError(f"{name!r} {problem['msg']}.", f"{right}.") from None


def files(name: str, cloud: str) -> Mapping[str, str]:
    """The text of each file, keyed by its path in the project."""
    shared = {file: (CODE / file).read_text(encoding="utf-8") for file in SHARED}
    pipeline = without_checkout_jobs((CODE / GITLAB).read_text(encoding="utf-8"))
    pipelines = {**shared, GITLAB: pipeline.replace("BYOC_STACK: prod", f"BYOC_STACK: {name}")}
    extra = cloud if cloud in PUBLIC_CLOUDS and cloud != DEFAULT_CLOUD else None
    own = {**dict(template()), f"Pulumi.{NAME}.yaml": stack_template(cloud).read_text("utf-8")}
    return {
        **{path.replace(NAME, name): text.replace(NAME, name) for path, text in own.items()},
        **{path: text.replace("docs/ci.md", "README.md") for path, text in pipelines.items()},
        "requirements.txt": f"{requirement(distribution(DISTRIBUTION), extra)}\n",
    }


def template() -> Iterator[tuple[str, str]]:
    for file in sorted(TEMPLATE.rglob("*")):
        if file.is_file() and "__pycache__" not in file.parts:
            path = str(file.relative_to(TEMPLATE)).replace("gitignore", ".gitignore")
            yield path, file.read_text(encoding="utf-8")


def without_checkout_jobs(text: str) -> str:
    blocks = text.replace("[check, plan, apply, drift, release]", "[plan, apply, drift]")
    return "\n\n".join(
        block for block in blocks.split("\n\n") if block.partition(":")[0] not in CHECKOUT_JOBS
    )
