"""Checks whether the nodes can pull every image of the deployment for their processors."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TYPE_CHECKING

from clickhouse_byoc.components.kubernetes.images import is_unpublished
from clickhouse_byoc.components.kubernetes.names import ImageName
from clickhouse_byoc.infra.clouds import support_of
from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.config.kubernetes.stack import KubernetesStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.images.deployed import architectures_of, images_of
from clickhouse_byoc.infra.images.outdated import (
    LABEL,
    how_to_build,
    how_to_update,
    is_older,
    outdated_message,
    release_in_tag,
)
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem, unknown

if TYPE_CHECKING:
    from clickhouse_byoc.infra.images.manifest import ImageError

AREA = "images"
MAX_PARALLEL_CHECKS = 8
UNPUBLISHED = "it is published with the first release, and platform.images names no other"


def check_images(
    config: AnyConfig,
    environment: Environment,
    architectures: tuple[str, ...] = (),
    loaded: Collection[str] = (),
) -> Iterator[CheckResult]:
    """Uses the registry logins of the environment; nodes use those of their account. Nodes that
    exist already tell their `architectures`, and the images that all of them have `loaded`."""
    wanted = images_of(config)
    if too_old := check_release(config, environment):
        yield too_old
        del wanted[ImageName.CONTROL]
    if support_of(config.cloud).is_emulated(environment):
        yield ok(AREA, "images", "provided by the local cloud")
        return
    architectures = architectures or architectures_of(config)
    for name in [name for name, reference in wanted.items() if reference in loaded]:
        yield ok(AREA, name, f"{wanted.pop(name)} is on every node")
    with ThreadPoolExecutor(MAX_PARALLEL_CHECKS) as pool:
        yield from pool.map(
            lambda item: check(item[0], item[1], architectures, environment), wanted.items()
        )


def check_release(config: AnyConfig, environment: Environment) -> CheckResult | None:
    """The problem, if the stack file names the control image of an older release."""
    reference = config.platform.images.get(ImageName.CONTROL)
    if reference is None:
        return None
    release = release_in_tag(reference)
    if not release and not support_of(config.cloud).is_emulated(environment):
        release = find_release(reference, environment)
    if not is_older(release):
        return None
    return problem(AREA, ImageName.CONTROL, outdated_message(release), how_to_update(config))


def find_release(reference: str, environment: Environment) -> str:
    """Reads the release from the image's label. It is empty if the registry is unreachable."""
    from clickhouse_byoc.infra.images.architectures import configuration, runs_on
    from clickhouse_byoc.infra.images.manifest import ImageError
    from clickhouse_byoc.infra.images.reference import parse
    from clickhouse_byoc.infra.images.registry import Repository

    where = parse(reference)
    repository = Repository(where, environment, patient=False)
    try:
        image = repository.manifest(where.version)
        if image.is_index:
            first = next(filter(runs_on, image.document["manifests"]), None)
            if first is None:
                return ""
            image = repository.manifest(first["digest"])
        labels = configuration(repository, image).get("config", {}).get("Labels") or {}
    except ImageError:  # the check of the image reports the registry
        return ""
    return str(labels.get(LABEL, ""))


def check(
    name: ImageName, reference: str, architectures: tuple[str, ...], environment: Environment
) -> CheckResult:
    from clickhouse_byoc.infra.images.architectures import for_processors
    from clickhouse_byoc.infra.images.manifest import ImageError, ImageNotFoundError
    from clickhouse_byoc.infra.images.reference import parse
    from clickhouse_byoc.infra.images.registry import Repository

    if is_unpublished(reference):
        return problem(AREA, name, UNPUBLISHED, how_to_build(reference))
    where = parse(reference)
    try:
        repository = Repository(where, environment)
        for_processors(repository, repository.manifest(where.version), architectures)
    except ImageNotFoundError as error:
        return problem(AREA, name, str(error), f"correct platform.images.{name}")
    except ImageError as error:
        return no_answer_result(name, error)
    return ok(AREA, name, f"{reference} for {', '.join(architectures)}")


def no_answer_result(name: ImageName, error: ImageError) -> CheckResult:
    """Nodes may have a login or a network path that this machine does not have."""
    return unknown(
        AREA, name, str(error), "log in with `docker login`, or make sure that nodes can pull it"
    )


def problem_before_up(file: Path, environment: Environment) -> str | None:
    """Checked by `byoc up` before planning. Without its image the controller would never start,
    and the deployment would wait for it."""
    from clickhouse_byoc.infra.admission import image_refusal
    from clickhouse_byoc.infra.config import ConfigError, load_file

    try:
        config = load_file(file)
    except ConfigError:
        return None  # reported by the configuration check
    if config.is_onboarding:
        return None
    if too_old := check_release(config, environment):
        return f"{too_old.found}\n  {too_old.remedy}"
    if refusal := image_refusal(file, images_of(config)):
        return refusal
    if support_of(config.cloud).is_emulated(environment):
        return None
    if isinstance(config, KubernetesStackConfig):  # its own checks see what the nodes have loaded
        return None
    reference = images_of(config)[ImageName.CONTROL]
    if not is_unpublished(reference):
        return None
    return f"image control: {UNPUBLISHED}\n  {how_to_build(reference)}"
