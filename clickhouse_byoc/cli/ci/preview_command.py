"""`byoc ci preview`: create a plan and its review files."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from clickhouse_byoc.cli.ci.options import OUT, OutOption
from clickhouse_byoc.cli.deployments.options import PolicyOption
from clickhouse_byoc.cli.errors import EXIT_FAILED
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption

if TYPE_CHECKING:
    from clickhouse_byoc.operations.plans.review import Review

SUMMARY, SARIF, JUNIT = "summary.md", "results.sarif", "results.xml"

BaseOption = Annotated[
    str | None,
    typer.Option(
        "--base",
        metavar="COMMIT",
        help="Target branch commit that the change is based on. Default: HEAD.",
        show_default=False,
    ),
]
NoPoliciesOption = Annotated[
    bool, typer.Option("--no-policies", help="Plan without a policy pack. The summary says so.")
]


def preview(
    stack: StackOption = None,
    base: BaseOption = None,
    out: OutOption = OUT,
    policy_pack: PolicyOption = None,
    no_policies: NoPoliciesOption = False,
) -> None:
    """Create a plan, run the policies and write the files for the review.

    Writes summary.md, plan.json, preview.json, results.sarif and results.xml. The exit code is 1 if
    the plan fails or violates a mandatory policy, 2 for an invalid command or configuration, or
    without a policy pack.
    """
    from clickhouse_byoc.cli.ci import planning
    from clickhouse_byoc.cli.ci.reports.result_files import results_folder
    from clickhouse_byoc.cli.stack import open_checked_stack
    from clickhouse_byoc.operations.deployments.acting import Acting
    from clickhouse_byoc.operations.deployments.policy_packs import require_packs
    from clickhouse_byoc.operations.plans.source import read_source, resolve_revision

    folder = results_folder(out)
    remove_results(folder)
    deployment = open_checked_stack(stack, Acting.READ)
    source = read_source(deployment.project, folder)
    start = resolve_revision(deployment.project, base) if base else source.commit
    packs = [] if no_policies else require_packs(deployment.project, policy_pack)
    review, _ = planning.preview(deployment, source, start, folder, packs)
    write_review(review, folder)
    conclude_preview(review, folder)


def remove_results(folder: Path) -> None:
    """Removes those of an earlier preview, which would pass for the results of a refused one."""
    from clickhouse_byoc.operations.plans.saved_plan import PLAN, PREVIEW

    for name in (SUMMARY, PLAN, PREVIEW, SARIF, JUNIT):
        (folder / name).unlink(missing_ok=True)


def write_review(review: Review, folder: Path) -> None:
    from clickhouse_byoc.cli.ci.reports.junit import junit
    from clickhouse_byoc.cli.ci.reports.result_files import write, write_json
    from clickhouse_byoc.cli.ci.reports.sarif import sarif
    from clickhouse_byoc.cli.ci.reports.summary import summary
    from clickhouse_byoc.operations.plans.review import document
    from clickhouse_byoc.operations.plans.saved_plan import PREVIEW

    name = review.saved.facts.stack
    found = sarif(review.rules, review.policies, stack_file=f"Pulumi.{name}.yaml")
    cases = junit(review.rules, review.policies, stack=name, failures=review.failures)
    write(folder / SUMMARY, summary(review))
    write_json(folder / PREVIEW, document(review))
    write_json(folder / SARIF, found)
    write(folder / JUNIT, cases)


def conclude_preview(review: Review, folder: Path) -> None:
    from clickhouse_byoc.operations.deployments.wording import Tense, sentence

    name = review.saved.facts.stack
    print_line(f"{name}: {sentence(review.counts, Tense.PLANNED)}")
    for danger in review.dangers:
        print_line(f"  {danger.kind.value:<12} {danger.about}: {danger.message.replace('**', '')}")
    for result in review.violations:
        print_line(f"  {'policy':<12} {result.rule}: {result.message}")
    if review.ok:
        print_line(f"digest {review.saved.digest}")
    say(f"Summary for the reviewer: {folder / SUMMARY}")
    if not review.ok:
        raise typer.Exit(EXIT_FAILED)
