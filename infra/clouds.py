"""The interface between a cloud and the program and CLI."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Protocol, TypeVar, cast

from clickhouse_byoc.common.clouds import CloudPart, import_cloud
from clickhouse_byoc.infra.access.values import PhaseIdentities
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.infra.orphans.scan import Scan
from clickhouse_byoc.infra.pending.plan import LookupResult, Pending
from clickhouse_byoc.infra.preflight.account_check import AccountCheck, CheckResult
from clickhouse_byoc.infra.upgrade.step import Step

Resource = Mapping[str, Any]
"""A resource in a stack's state."""


Config = TypeVar("Config", contravariant=True)
"""The configuration of a stack on this cloud."""

Program = Callable[[Config, Any, Any], Any]
"""Registers all resources of a deployment, given the provider and the Tailscale key. Returns
`Registered`."""


class CloudSupport(Protocol[Config]):
    """`environment` has the credentials and settings with which an account is inspected."""

    def provider(self, config: Config) -> Any:
        """Registers the cloud's provider, without importing the SDK's resources."""

    def program(self) -> Program[Config]:
        """Imports the program, and with it the SDK's resources."""

    def onboard(self, config: Config) -> None:
        """Registers the resources that the account's owner creates for the operator."""

    def config_for_removal(self, config: Config) -> Any:
        """The same deployment, with the identity that may delete it."""

    def profile(self, config: Config) -> dict[str, Any] | None:
        """The profile that gives the program its permissions, and the role behind it."""

    def phase_identities(self, config: Config) -> PhaseIdentities | None:
        """Returns None unless the deployment is applied with an identity from an onboarding."""

    def preflight(self, config: Config, environment: Environment) -> list[AccountCheck]:
        """Checks an account before a deployment is created in it."""

    def problems_before_up(self, config: Config, environment: Environment) -> list[CheckResult]:
        """The preflight checks for problems that would interrupt an `up`."""

    def leftovers(
        self, config: Config, environment: Environment, standing: Sequence[Resource]
    ) -> Scan:
        """Resources of a deployment in the account that are not in its state."""

    def rights_for_leftovers(self, config: Config) -> dict[str, Any]:
        """The policy document with the permissions to look for leftovers."""

    def look_up_pending(
        self,
        creates: Sequence[Pending],
        config: Config,
        environment: Environment,
        *,
        leaving: bool,
    ) -> dict[str, LookupResult]:
        """What happened to resources whose creation was interrupted, by URN."""

    def fixed_changes(self, standing: Iterable[Resource], config: Config) -> tuple[Problem, ...]:
        """Configuration changes that an existing deployment does not support."""

    def upgrade_steps(
        self, config: Config, environment: Environment, version: str
    ) -> tuple[Step, ...]:
        """The steps from the current Kubernetes version to the given one."""

    def is_emulated(self, environment: Environment) -> bool:
        """Whether the cloud is emulated on this machine, where nodes pull no images."""


def support_of(cloud: str) -> CloudSupport[Any]:
    return cast("CloudSupport[Any]", import_cloud(cloud, CloudPart.SUPPORT))
