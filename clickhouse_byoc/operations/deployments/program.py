"""What the Pulumi program's package knows about a stack file and its account.

Its modules are imported only when asked. They load the configuration and a cloud's SDK, which most
commands do not need.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from clickhouse_byoc.infra.pending.plan import Pending, Sight
    from clickhouse_byoc.infra.preflight.account_check import AccountCheck
    from clickhouse_byoc.infra.site import Site
    from clickhouse_byoc.infra.stack_form import StackForm
    from clickhouse_byoc.operations.deployments.operator_access import (
        Difference,
        Level,
        OperatorAccess,
        Step,
    )
    from clickhouse_byoc.operations.deployments.stack_facts import StackFacts

Resource = Mapping[str, Any]
OPERATION = "BYOC_OPERATION"
"""Tells the program that it runs for a destroy."""
Environment = Mapping[str, str]
"""The deployment's environment: the credentials and settings used to inspect its account."""


def configuration_problems(file: Path) -> str | None:
    """All problems of a stack file as one text."""
    found: str | None = import_module("clickhouse_byoc.cli.config").problems(file)
    return found


def supported_clouds() -> frozenset[str]:
    found: frozenset[str] = frozenset(import_module("clickhouse_byoc.infra.config.stack").Cloud)
    return found


def stack_form(cloud: str) -> StackForm:
    """How stack files for a cloud are written."""
    found: StackForm = import_module("clickhouse_byoc.infra.clouds").support_of(cloud).stack_form()
    return found


def onboarding_keys(site: Site, usual: Mapping[str, Any]) -> dict[str, Any]:
    """The keys of a stack file for `onboarding_template`."""
    support = import_module("clickhouse_byoc.infra.clouds").support_of(site.cloud)
    found: dict[str, Any] = support.onboarding_keys(site, usual)
    return found


def document_reader(
    cloud: str, bucket: str, region: str, environment: Environment
) -> Callable[[str], Iterable[Any]]:
    """Returns a function that reads the JSON objects below a prefix."""
    support = import_module("clickhouse_byoc.infra.clouds").support_of(cloud)
    found: Callable[[str], Iterable[Any]] = support.document_reader(bucket, region, environment)
    return found


def stack_facts(file: Path) -> StackFacts:
    """Raises InvalidRequestError if the stack file is not valid."""
    found: StackFacts = import_module("clickhouse_byoc.infra.stack_facts").stack_facts(file)
    return found


def fixed_changes(file: Path, resources: Sequence[Resource]) -> str | None:
    """Changes in a stack file that an existing deployment does not support."""
    found: str | None = import_module("clickhouse_byoc.infra.fixed.guard").problems(file, resources)
    return found


def account_problems(file: Path, environment: Environment) -> str | None:
    """Problems in the account that would interrupt an update."""
    found = (
        import_module("clickhouse_byoc.infra.preflight.images").problem_before_up(
            file, environment
        ),
        import_module("clickhouse_byoc.infra.preflight.before_up").problems(file, environment),
    )
    return "\n".join(filter(None, found)) or None


def checks_of_stack(file: Path, environment: Environment) -> Sequence[AccountCheck]:
    """The preflight checks of the deployment that a stack file describes."""
    found: Sequence[AccountCheck] = import_module(
        "clickhouse_byoc.infra.preflight.account"
    ).checks_of_stack(file, environment)
    return found


def checks_of_site(site: Site, environment: Environment) -> Sequence[AccountCheck]:
    """The preflight checks of a deployment without a stack file."""
    found: Sequence[AccountCheck] = import_module(
        "clickhouse_byoc.infra.preflight.account"
    ).checks_of_site(site, environment)
    return found


def configuration_of_site(site: Site, environment: Environment) -> dict[str, Any]:
    """The keys for the stack file of a new deployment."""
    found: dict[str, Any] = import_module(
        "clickhouse_byoc.infra.preflight.account"
    ).configuration_of_site(site, environment)
    return found


def operator_access(file: Path) -> OperatorAccess:
    """The operator's roles and permissions in the account of a stack file."""
    found: OperatorAccess = import_module("clickhouse_byoc.infra.access.operator").operator_access(
        file
    )
    return found


def onboarding_template(file: Path, tool: str) -> dict[str, Any]:
    """What the account's owner creates for the operator, for cloudformation or terraform."""
    found: dict[str, Any] = import_module(
        "clickhouse_byoc.infra.access.operator"
    ).onboarding_template(file, tool)
    return found


def compare_access(before: str, after: str, cloud: str | None) -> Difference:
    """What a version of this program adds to the operator's permissions, and removes."""
    found: Difference = import_module("clickhouse_byoc.infra.access.versions").compare(
        before, after, cloud
    )
    return found


def access_steps(file: Path, level: Level, environment: Environment) -> tuple[Step, ...]:
    """The changes in the account that reduce or restore the operator's access."""
    found: tuple[Step, ...] = import_module("clickhouse_byoc.infra.access.operator").access_steps(
        file, level, environment
    )
    return found


def profile(file: Path) -> Mapping[str, Any] | None:
    """The AWS profile that the program uses, if any."""
    found: Mapping[str, Any] | None = import_module("clickhouse_byoc.infra.access.profile").profile(
        file
    )
    return found


def created(
    file: Path, creates: Sequence[Pending], environment: Environment, *, leaving: bool
) -> Mapping[str, Sight]:
    """The outcome of interrupted creates in the cloud, by URN. Skips Kubernetes types."""
    found: Mapping[str, Sight] = import_module("clickhouse_byoc.infra.pending.find").sights(
        file, creates, environment, leaving=leaving
    )
    return found


def leftovers(
    file: Path, environment: Environment
) -> tuple[bool, Mapping[str, Any], Sequence[str]]:
    """Searches the account. Returns whether it is clean, and the result as a document and lines."""
    found: tuple[bool, Mapping[str, Any], Sequence[str]] = import_module(
        "clickhouse_byoc.cli.orphans"
    ).leftovers(file, environment)
    return found


def write_program(folder: Path) -> None:
    """Makes a folder the project of a deployment. Only its stack file is missing."""
    import_module("clickhouse_byoc.operations.projects.files").write_program(folder)


def stack_defaults(cloud: str) -> dict[str, Any]:
    """The keys that `byoc new` sets in a stack file, without `byoc:`."""
    found: dict[str, Any] = import_module(
        "clickhouse_byoc.operations.projects.files"
    ).stack_defaults(cloud)
    return found


def policy_rules() -> Sequence[Mapping[str, Any]]:
    """Name, severity, level, summary, remedy and frameworks of every built-in rule."""
    found: Sequence[Mapping[str, Any]] = import_module("clickhouse_byoc.cli.policy").rule_rows()
    return found


def support_warnings(
    kubernetes: str, warehouses: Mapping[str, str], images: Iterable[str]
) -> list[str]:
    """For each running version whose support has ended, or ends soon."""
    found: list[str] = import_module("clickhouse_byoc.infra.end_of_support.running").warnings(
        kubernetes, warehouses, images
    )
    return found
