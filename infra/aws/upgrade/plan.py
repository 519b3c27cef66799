"""Plans the steps of a Kubernetes upgrade, in order.

EKS upgrades one minor version at a time. Each time, the order is: add-ons that do not support
the next control plane, the control plane, add-ons that nodes need to become ready, the nodes
(system before workload, so that the controller, which moves replicas, is on new nodes first),
and the add-ons that run on nodes. The cluster keeps working after each step, so the remaining
ones can wait.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from clickhouse_byoc.components.aws.addon_fit import Misfit, addon_set, chosen_misfits, misfits
from clickhouse_byoc.components.aws.addons import ADDONS
from clickhouse_byoc.components.aws.eks_releases import (
    ADDON_VERSIONS,
    ROLLBACK,
    Addon,
    is_newer_than_table,
    minor,
)
from clickhouse_byoc.components.aws.node_images import is_older
from clickhouse_byoc.infra.aws.upgrade.offers import IMAGE_PARAMETER
from clickhouse_byoc.infra.config.minor_versions import MINOR_VERSION
from clickhouse_byoc.infra.upgrade.step import UNKNOWN_IMAGE, Part, Step, UpgradeError

MAX_NODE_VERSION_SKEW = 3
"""How many minor versions a kubelet may be behind the API server. It is never ahead of it."""


@dataclass(frozen=True, kw_only=True)
class Pool:
    """A node pool and its Kubernetes version."""

    name: str
    version: str
    system: bool
    image: str = ""


@dataclass(frozen=True, kw_only=True)
class RunningVersions:
    """The current versions of the cluster."""

    control_plane: str
    pools: tuple[Pool, ...]
    addons: Mapping[Addon, str]


@dataclass(frozen=True, kw_only=True)
class TargetVersions:
    version: str
    addons: Mapping[Addon, str]
    """Add-on versions that override the tested set."""
    replacements: Mapping[str, Mapping[Addon, str]] = field(default_factory=dict)
    """Further overrides for each Kubernetes version on the way, after asking EKS."""
    images: Mapping[str, str] = field(default_factory=dict)
    """The newest node image of each version on the way."""
    names_image: bool = False
    """Whether the stack file has an image, which must then change with the version."""

    def overrides(self, version: str) -> dict[Addon, str]:
        own = self.addons if version == self.version else {}
        return {**own, **self.replacements.get(version, {})}


def plan(running: RunningVersions, wanted: TargetVersions) -> tuple[Step, ...]:
    """The steps; empty if the cluster is up to date. Raises UpgradeError if any step is
    impossible."""
    refuse(running, wanted)
    steps: list[Step] = []
    now = running
    for version in versions_between(running.control_plane, wanted.version):
        for step in steps_to(now, version, wanted):
            steps.append(step)
            now = versions_after(now, step)
    return tuple(steps)


def refuse_version(running: RunningVersions, version: str) -> None:
    if not (re.fullmatch(MINOR_VERSION, version) and is_accepted(version)):
        raise UpgradeError(
            f"This release has no tested add-ons for Kubernetes {version}. Use one of"
            f" {', '.join(ADDON_VERSIONS)}, or a newer minor version."
        )
    if minor(version) < minor(running.control_plane):
        raise UpgradeError(
            f"The control plane runs {running.control_plane}, and an update does not go back to"
            f" {version}. {ROLLBACK}. Otherwise, restore a backup into a new deployment."
        )


def is_accepted(version: str) -> bool:
    return version in ADDON_VERSIONS or is_newer_than_table(version)


def refuse(running: RunningVersions, wanted: TargetVersions) -> None:
    refuse_version(running, wanted.version)
    for pool in running.pools:
        behind = minor(running.control_plane) - minor(pool.version)
        if not 0 <= behind <= MAX_NODE_VERSION_SKEW:
            raise UpgradeError(
                f"Node pool {pool.name} runs {pool.version}, which does not work with the"
                f" control plane's {running.control_plane}. Upgrade the pool to"
                f" {running.control_plane} first."
            )
    found = list(chosen_misfits(wanted.version, wanted.overrides(wanted.version)))
    if found:
        raise UpgradeError("\n".join(misfit_text(misfit, wanted.version) for misfit in found))


def first_skipped_version(current: str, wanted: str) -> str | None:
    """The first version to upgrade to, if `wanted` is more than one minor version ahead."""
    return f"1.{minor(current) + 1}" if minor(wanted) - minor(current) > 1 else None


def misfit_text(misfit: Misfit, version: str) -> str:
    return (
        f"byoc:cluster.addonVersions.{misfit.addon.value}"
        f" {misfit.version or 'is missing'} does not work with Kubernetes {version}:"
        f" {misfit.why}. {misfit.right}."
    )


def versions_between(current: str, wanted: str) -> Iterator[str]:
    """All minor versions on the way, including the current one, which may have unfinished steps."""
    for number in range(minor(current), minor(wanted) + 1):
        version = f"1.{number}"
        if is_accepted(version):
            yield version
        elif number != minor(current):
            raise UpgradeError(f"The upgrade goes through Kubernetes {version}, for which this"
                               " release has no tested add-ons.")  # fmt: skip


def steps_to(now: RunningVersions, version: str, wanted: TargetVersions) -> Iterator[Step]:
    target = addon_set(version, wanted.overrides(version))
    ahead: tuple[Step, ...] = ()
    if minor(version) > minor(now.control_plane):
        ahead = tuple(incompatible_addons(now, version, target))
        yield from ahead
        yield Step(
            part=Part.CONTROL_PLANE,
            name="EKS",
            before=now.control_plane,
            after=version,
            why="nodes and add-ons may be older than the control plane, but not newer",
            version=version,
        )
    elif version != wanted.version:
        return  # unfinished steps are part of the upgrade to the next version
    for step in ahead:
        now = versions_after(now, step)
    early, late = by_need_of_nodes(now, target)
    yield from addon_steps(now, version, early, wanted, EARLY_REASON)
    for pool in sorted(now.pools, key=lambda pool: (not pool.system, pool.name)):
        yield from node_steps(pool, version, wanted)
    yield from addon_steps(now, version, late, wanted, LATE)


def node_steps(pool: Pool, version: str, wanted: TargetVersions) -> Iterator[Step]:
    """An upgrade of the version includes the image. An unknown image is never up to date."""
    image = wanted.images.get(version, "")
    setting = f"byoc:cluster.nodeImage: {image}"
    step = Step(part=Part.NODES, name=pool.name, before=pool.version, after=version,
                why=NODES_REASON, version=version)  # fmt: skip
    if image == UNKNOWN_IMAGE:
        command = f"aws ssm get-parameter --name {IMAGE_PARAMETER.format(version)}"
        setting = f"byoc:cluster.nodeImage to the value from `{command}`"
    if minor(pool.version) < minor(version):
        yield replace(step, setting=setting if wanted.names_image else "")
    elif image == UNKNOWN_IMAGE or is_older(pool.image, image):
        why = "the newest image could not be read" if image == UNKNOWN_IMAGE else NODES_REASON
        yield replace(
            step, part=Part.NODE_IMAGE, before=pool.image, after=image, why=why, setting=setting
        )


NODES_REASON = "a few nodes at a time; a query of over 15 minutes stops it until the next up"
EARLY_REASON = "nodes need it to become ready"
LATE = "it runs on the new nodes"


def incompatibilities(now: RunningVersions, version: str) -> Iterator[tuple[Addon, Misfit]]:
    """Running add-ons that do not work with the next control plane."""
    seen: set[Addon] = set()
    for misfit in misfits(version, now.addons):
        if misfit.addon in now.addons and misfit.addon not in seen:
            seen.add(misfit.addon)
            yield misfit.addon, misfit


def incompatible_addons(
    now: RunningVersions, version: str, target: Mapping[Addon, str]
) -> Iterator[Step]:
    for addon, misfit in incompatibilities(now, version):
        after = target[addon]
        if is_newer_than_table(version) and after == now.addons[addon]:
            continue  # EKS has named no other build; `byoc up` asks it again
        if addon is Addon.KUBE_PROXY:  # the next version would still be ahead of the API server
            after = ADDON_VERSIONS.get(now.control_plane, {}).get(addon, "")
        if not after or not is_compatible(now.control_plane, addon, after):
            raise UpgradeError(
                f"No known version of {addon.value} works with both Kubernetes"
                f" {now.control_plane} and {version}: {misfit.why}."
            )
        yield replace(addon_step(now, version, addon, after, misfit.why), ahead=True)


def is_compatible(version: str, addon: Addon, release_: str) -> bool:
    known = version if is_accepted(version) else min(ADDON_VERSIONS, key=minor)
    return not [m for m in misfits(known, {addon: release_}) if m.addon is addon]


def by_need_of_nodes(
    now: RunningVersions, target: Mapping[Addon, str]
) -> tuple[list[Addon], list[Addon]]:
    running = [spec for spec in ADDONS if spec.addon in now.addons and spec.addon in target]
    early = [spec.addon for spec in running if not spec.needs_nodes]
    return early, [spec.addon for spec in running if spec.needs_nodes]


def addon_steps(
    now: RunningVersions, version: str, addons: list[Addon], wanted: TargetVersions, why: str
) -> Iterator[Step]:
    target = addon_set(version, wanted.overrides(version))
    for addon in addons:
        if now.addons[addon] != target[addon]:
            is_replaced = addon in wanted.replacements.get(version, {})
            setting = f"byoc:cluster.addonVersions.{addon.value}: {target[addon]}"
            step = addon_step(now, version, addon, target[addon], why)
            yield replace(step, setting=setting) if is_replaced else step


def addon_step(now: RunningVersions, version: str, addon: Addon, after: str, why: str) -> Step:
    return Step(
        part=Part.ADDON,
        name=addon.value,
        before=now.addons[addon],
        after=after,
        why=why,
        version=version,
    )


def versions_after(now: RunningVersions, step: Step) -> RunningVersions:
    """The versions after a step."""
    match step.part:
        case Part.CONTROL_PLANE:
            return replace(now, control_plane=step.after)
        case Part.NODES | Part.NODE_IMAGE:
            image = step.after if step.part is Part.NODE_IMAGE else ""
            moved = (
                replace(pool, version=step.version, image=image) if pool.name == step.name else pool
                for pool in now.pools
            )
            return replace(now, pools=tuple(moved))
        case Part.ADDON:
            return replace(now, addons={**now.addons, Addon(step.name): step.after})
