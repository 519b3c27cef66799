"""Runs with the genuine AWS provider that take too long for the tests.

    python -m tests.genuine_tools.aws_examples plan [EXAMPLE...]    validate and plan
    python -m tests.genuine_tools.aws_examples apply [EXAMPLE...]   up, refresh and destroy
    python -m tests.genuine_tools.aws_examples life                 the access proof and more
    python -m tests.genuine_tools.aws_examples template             onboarding with OpenTofu

Prints every error, warning, refused call and unexpected change, and exits with 1 if there is one.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from clickhouse_byoc.components.aws.load_balancers import private_load_balancer_tags
from clickhouse_byoc.operations.aws.profile import Acting
from tests.access_proof import pipeline, record, scenario
from tests.genuine_tools import aws_changes, aws_life
from tests.genuine_tools.aws_plans import planner
from tests.genuine_tools.aws_proxy import AwsProxy, aws_proxy
from tests.genuine_tools.aws_runs import DESTROY, REFRESH, UP, behind_proxy, run
from tests.genuine_tools.aws_template import rendered
from tests.local.aws.cloud import started_local_aws
from tests.local.aws.iam.control import control
from tests.local.plugins.project import DESTROYING
from tests.programs import program
from tests.shapes.account import brought, onboarding_of, without_load_balancer
from tests.shapes.life import Account, acting, scan
from tests.shapes.shapes import Shape, shape, shapes

Steps = Iterator[tuple[str, Iterable[str]]]
"""The name of each step, and what was wrong with it."""


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("what", choices=("plan", "apply", "life", "template"))
    parser.add_argument("examples", nargs="*", type=shape, help="by default, all for AWS")
    parser.add_argument("--observe", action="store_true", help="let refused calls go on")
    given = parser.parse_args()
    failed = False
    for name, problems in steps(given.what, given.examples or shapes(), refuse=not given.observe):
        found = list(problems)
        print(f"{name}: {'FAILED' if found else 'ok'}", *found, sep="\n  ", flush=True)
        failed |= bool(found)
    sys.exit(failed)


def steps(what: str, examples: Sequence[Shape], *, refuse: bool) -> Steps:
    cli = Path(program("pulumi"))
    with (
        tempfile.TemporaryDirectory() as folder,
        started_local_aws(Path(folder)) as aws,
        aws_proxy(aws) as proxy,
    ):
        control(aws, "enforcement", "PUT", {"principals": [aws_life.ROLES], "refuse": refuse})
        match what:
            case "plan":
                plans = planner(proxy, aws.user_key("planner"))
                yield from ((each.name, plans.problems(each.config)) for each in examples)
            case "apply":
                account = Account.of(aws, Path(folder), cli)
                for each in examples:
                    yield from applied(each, account, proxy)
            case "life":
                yield from whole_life(record.new_world(aws, Path(folder), cli), proxy)
            case "template":
                yield from template(Path(folder, "template"), proxy)
        yield "other hosts", proxy.strays


def applied(example: Shape, account: Account, proxy: AwsProxy) -> Steps:
    aws, name = account.aws, example.name
    document = brought(aws, example.document)
    owner = None
    if onboarding := onboarding_of(document):
        owner = account.project(f"{name}-owner", account.owner, onboarding)
        owner.up().check()
    project = account.project(name, account.operator if owner else account.owner, document)
    behind_proxy(project, proxy)
    project.env |= acting(example, project, Acting.CHANGE)
    yield f"{name} up", run(project, aws, *UP).problems
    refreshed = run(project, aws, *REFRESH)
    yield f"{name} refresh", [*refreshed.problems, *refreshed.changes]
    project.env |= acting(example, project, Acting.REMOVE)
    if owner and not acting(example, project, Acting.REMOVE):
        record.configure(project, scenario.taken_down(document))
    project.unprotect_keys()
    yield f"{name} destroy", run(project, aws, *DESTROY, "--run-program", **DESTROYING).problems
    without_load_balancer(aws, document["name"], document["region"])
    left = scan(document, aws)
    yield f"{name} leftovers", map(str, (*left.orphans, *left.unknown))
    if owner:
        owner.destroy().check()


def whole_life(world: record.World, proxy: AwsProxy) -> Steps:
    behind_proxy(world.customer, proxy)
    record.configure(world.customer, aws_life.ONBOARDING)
    yield "onboarding", run(world.customer, world.aws, *UP).problems
    tags = private_load_balancer_tags(scenario.NAME).items()
    world.aws.client("elbv2").add_tags(
        ResourceArns=[world.around.balancer_arn], Tags=[{"Key": k, "Value": v} for k, v in tags]
    )
    life = aws_life.onboarded(world, proxy)
    first = scenario.deployment(world.around)
    later = scenario.made_ready(first, world.around)
    operated = scenario.operated(later)
    adjusted = aws_changes.adjusted(operated, world.around)
    changes = {
        "provision": first,
        "change": later,
        "operate": operated,
        "adjust": adjusted,
        "reduce": aws_changes.reduced(adjusted),
    }
    for name, document in changes.items():
        yield name, life.up(document)
        yield f"preview after {name}", life.preview()
        yield f"drift after {name}", life.drift()
        if name == "change":
            yield "refresh", life.refresh()
            yield "preview after refresh", life.preview()
    yield "destroy", life.destroy()


def template(folder: Path, proxy: AwsProxy) -> Steps:
    made = rendered(pipeline.ONBOARDING, folder, proxy, proxy.aws.user_key("administrator"))
    for command in (("apply", "-auto-approve"), ("plan",), ("destroy", "-auto-approve")):
        yield command[0], made.run(*command)


if __name__ == "__main__":
    main()
