"""The way to another Kubernetes version: each step leaves a working cluster."""

import itertools
from dataclasses import replace

import pytest

from clickhouse_byoc.cli.upgrade_plan import ups
from clickhouse_byoc.components.aws.addon_fit import misfits
from clickhouse_byoc.components.aws.eks_releases import ADDON_VERSIONS, Addon, minor
from clickhouse_byoc.infra.aws.upgrade.plan import (
    Part,
    Pool,
    RunningVersions,
    Step,
    TargetVersions,
    UpgradeError,
    first_skipped_version,
    plan,
    versions_after,
)
from tests.infra.aws.upgrade.versions import running, to

OPTIONAL = {Addon.CERT_MANAGER, Addon.EXTERNAL_DNS}


def names(steps: tuple[Step, ...]) -> list[str]:
    return [step.name for step in steps]


def test_nothing_is_to_be_done_where_all_is_as_wanted() -> None:
    assert plan(running("1.34"), to("1.34")) == ()


def test_the_control_plane_goes_first_then_what_nodes_need_then_nodes_then_the_rest() -> None:
    steps = plan(running("1.34"), to("1.35"))
    assert names(steps) == [
        "EKS", "vpc-cni", "kube-proxy", "system", "arm", "coredns", "aws-ebs-csi-driver",
        "metrics-server",
    ]  # fmt: skip
    assert {step.version for step in steps} == {"1.35"}
    assert ups(steps) == [['byoc:cluster.version: "1.35"']]


def test_two_minor_versions_are_two_ups_and_the_nodes_follow_each() -> None:
    steps = plan(running("1.33"), to("1.35"))
    planes = [step.after for step in steps if step.part is Part.CONTROL_PLANE]
    assert planes == ["1.34", "1.35"]
    assert [len(up) for up in ups(steps)] == [1, 1]
    assert (first_skipped_version("1.33", "1.35"), first_skipped_version("1.34", "1.35")) == (
        "1.34",
        None,
    )


def test_an_addon_that_the_next_control_plane_would_not_take_goes_before_it() -> None:
    old = running("1.33", cert_manager="v1.18.2-eksbuild.1")
    steps = plan(old, to("1.34"))
    assert names(steps)[:2] == ["cert-manager", "EKS"]
    assert names(steps).count("cert-manager") == 1
    assert ups(steps)[0] == ["byoc:cluster.addonVersions.cert-manager: v1.20.2-eksbuild.3"]


def test_kube_proxy_is_never_ahead_of_the_api_server_on_the_way() -> None:
    old = running("1.34", kube_proxy="v1.31.0-eksbuild.1")
    steps = plan(old, to("1.35"))
    assert (steps[0].name, steps[0].after) == (
        "kube-proxy",
        ADDON_VERSIONS["1.34"][Addon.KUBE_PROXY],
    )
    assert names(steps).count("kube-proxy") == 2


def test_what_was_chosen_otherwise_is_kept_to() -> None:
    steps = plan(running("1.34"), to("1.35", coredns="v1.13.1-eksbuild.1"))
    (coredns,) = [step for step in steps if step.name == "coredns"]
    assert coredns.after == "v1.13.1-eksbuild.1"


def test_nodes_that_were_left_behind_are_brought_along() -> None:
    behind = running("1.34")
    behind = replace(behind, pools=(Pool(name="arm", version="1.33", system=False),))
    (step,) = plan(behind, to("1.34"))
    assert (step.part, step.before, step.after) == (Part.NODES, "1.33", "1.34")


REFUSED = {
    "back": (running("1.35"), to("1.34"), "back to 1.34. EKS can roll an upgrade back"),
    "nowhere": (running("1.35"), to("next"), "no tested add-ons"),
    "add-ons that do not fit": (
        running("1.34"), to("1.35", coredns="v1.11.4-eksbuild.1"), "addonVersions.coredns",
    ),
    "kube-proxy that would be ahead": (
        running("1.33"), to("1.34", kube_proxy="v1.35.0-eksbuild.1"), "ahead of the API server",
    ),
    "nodes too far behind": (
        replace(running("1.35"), pools=(Pool(name="old", version="1.31", system=True),)),
        to("1.35"), "Node pool old runs 1.31",
    ),
}  # fmt: skip


@pytest.mark.parametrize(("now", "wanted", "why"), REFUSED.values(), ids=REFUSED.keys())
def test_what_cannot_be_done_is_refused_before_the_first_step(
    now: RunningVersions, wanted: TargetVersions, why: str
) -> None:
    with pytest.raises(UpgradeError, match=why):
        plan(now, wanted)


WAYS = [
    (before, after)
    for before, after in itertools.product(ADDON_VERSIONS, ADDON_VERSIONS)
    if minor(before) <= minor(after)
]


@pytest.mark.parametrize("without", [frozenset(), frozenset(OPTIONAL)], ids=["all", "few"])
@pytest.mark.parametrize(("before", "after"), WAYS)
def test_every_step_of_every_way_leaves_what_goes_together(
    before: str, after: str, without: frozenset[Addon]
) -> None:
    start = running(before)
    now = replace(start, addons={a: v for a, v in start.addons.items() if a not in without})
    for step in plan(now, to(after)):
        now = versions_after(now, step)
        assert list(misfits(now.control_plane, now.addons)) == []
        assert all(0 <= minor(now.control_plane) - minor(p.version) <= 1 for p in now.pools)
    wanted = {a: v for a, v in ADDON_VERSIONS[after].items() if a not in without}
    assert (now.control_plane, now.addons) == (after, wanted)
    assert {pool.version for pool in now.pools} == {after}


def test_what_is_left_of_a_way_is_the_way_from_there() -> None:
    now = running("1.33")
    steps = plan(now, to("1.35"))
    for index, step in enumerate(steps):
        now = versions_after(now, step)
        rest = plan(now, to("1.35"))
        assert rest[-1:] == steps[-1:] if index < len(steps) - 1 else rest == ()
