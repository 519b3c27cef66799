"""`byoc ci drift`: changes made outside the deployment."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

import typer

from clickhouse_byoc.cli.ci.options import EXIT_DRIFTED, OUT, OutOption
from clickhouse_byoc.cli.deployments.drift import drift_advice, headline
from clickhouse_byoc.cli.output import print_line, say
from clickhouse_byoc.cli.stack import StackOption
from clickhouse_byoc.operations.deployments.wording import WORDS, Tense
from clickhouse_byoc.operations.plans.clouds import CLOUDS
from clickhouse_byoc.operations.plans.markdown import code, first_lines

if TYPE_CHECKING:
    from clickhouse_byoc.operations.deployments.progress import Changed

MAX_NAMED_RESOURCES = 100
UNREADABLE = [
    "kubernetes:core/v1:Secret",
    "kubernetes:helm.sh/v3:Release",  # Helm keeps it in a Secret
    *(each for cloud in CLOUDS for each in cloud.unreadable),
]
UNSEEN = [f"**{type_}::**" for type_ in UNREADABLE]
"""Drift checks with the read-only role skip these, since it cannot read secrets or list objects."""
UNSEEN_IF_SELF_MADE = [
    *UNSEEN,
    *(f"**{type_}::**" for cloud in CLOUDS for type_ in cloud.unreadable_if_self_made),
]


def drift(stack: StackOption = None, out: OutOption = OUT) -> None:
    """Compare the recorded state with the cloud, without changing or recording anything.

    Writes drift.md and drift.json. The exit code is 0 without drift, 3 with drift, 1 if the check
    failed, 2 for an invalid command or configuration.
    """
    from clickhouse_byoc.cli.ci.reports.published import (
        log_warnings,
        published_warnings,
    )
    from clickhouse_byoc.cli.ci.reports.result_files import results_folder, write, write_json
    from clickhouse_byoc.cli.deployments.outcome_json import changed, document
    from clickhouse_byoc.cli.deployments.terminal import Terminal
    from clickhouse_byoc.cli.stack import open_checked_stack
    from clickhouse_byoc.infra.access.profile import profile
    from clickhouse_byoc.operations.deployments.acting import Acting
    from clickhouse_byoc.operations.deployments.drift import find_key_drift
    from clickhouse_byoc.operations.deployments.lifecycle import preview_refresh
    from clickhouse_byoc.operations.deployments.removal_identity import access_of, stack_config
    from clickhouse_byoc.operations.deployments.runs import Options

    folder = results_folder(out)
    deployment = open_checked_stack(stack, Acting.READ)
    access = access_of(stack_config(deployment))
    if profile(deployment.stack_file) or access.get("pipelines"):
        options = Options(exclude=UNSEEN)
    else:
        options = Options(exclude=UNSEEN_IF_SELF_MADE if access.get("readerId") else ())
    outcome = preview_refresh(deployment, options, Terminal())
    found = outcome.progress.changed + find_key_drift(deployment)
    warnings = outcome.progress.warnings
    log_warnings(warnings)
    facts = {**document(outcome), "outputs": {}, "warnings": published_warnings(warnings)}
    facts["resources"] = [changed(each) for each in found]
    write(folder / "drift.md", markdown(deployment.name, found))
    write_json(folder / "drift.json", facts)
    print_line(headline(deployment.name, len(found)))
    for each in found:
        print_line(f"  {change_text(each)} {each.resource}  {', '.join(each.properties)}".rstrip())
    if found:
        say(drift_advice(deployment.name, found))
        raise typer.Exit(EXIT_DRIFTED)


def change_text(each: Changed) -> str:
    return WORDS[each.change].in_tense(Tense.DRIFT)


def markdown(stack: str, found: Sequence[Changed]) -> str:
    lines = [
        f"- {change_text(each)}: {code(str(each.resource))}"
        + (f" ({', '.join(map(code, each.properties))})" if each.properties else "")
        for each in found
    ]
    more = first_lines(lines, MAX_NAMED_RESOURCES, "see `drift.json`")
    body = [*more, "", drift_advice(stack, found)] if found else []
    head = f"<!-- byoc-ci-drift {stack} -->\n## {headline(stack, len(found))}\n"
    return "\n".join([head, *body]) + "\n"
