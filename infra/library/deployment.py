"""The component for a whole deployment, without what differs between clouds."""

from abc import ABC, abstractmethod
from collections.abc import Mapping
from pathlib import Path
from typing import Any, ClassVar

import pulumi
from pulumi.runtime import config as runtime

from clickhouse_byoc.components.errors import ComponentError
from clickhouse_byoc.infra.config import ConfigError, Problem
from clickhouse_byoc.infra.config.clouds import CLOUDS
from clickhouse_byoc.infra.config.stack import Cloud
from clickhouse_byoc.infra.failed_updates import failed_update_guard
from clickhouse_byoc.infra.images.outdated import require_current_image
from clickhouse_byoc.infra.library.arguments import Arguments, StandIns, problem_at, read_arguments
from clickhouse_byoc.infra.library.errors import ArgumentError, python_words
from clickhouse_byoc.infra.library.late_checks import check_before_registration
from clickhouse_byoc.infra.library.warehouse_list import WarehouseList
from clickhouse_byoc.infra.nesting import SEPARATOR, deployment_type
from clickhouse_byoc.infra.open_internet import refuse_open_database
from clickhouse_byoc.infra.registered import Registered
from clickhouse_byoc.infra.tailscale_key import find_auth_key

NO_ARGUMENTS = {
    "cloud": "Remove it: the module that you import chooses the cloud",
    "kind": "Remove it. Onboarding has a stack file of its own",
    "pipelines": "Remove it, and set it in the onboarding stack",
}
"""Keys of a stack file that a component does not have."""
PLACES = ("region", "zone", "project", "location", "subscriptionId", "tenantId")


class BaseDeployment(pulumi.ComponentResource, ABC):
    """Creates a network, keys, buckets and a Kubernetes cluster with the controller and
    monitoring."""

    endpoint: pulumi.Output[str | None]
    """The address of the public load balancer, or else of the private one. It is None without a
    domain."""
    endpoints: pulumi.Output[Mapping[str, str]]
    """The addresses of the load balancers, under the keys `public` and `private`."""
    cluster_name: pulumi.Output[str]
    cluster_endpoint: pulumi.Output[str]
    kubeconfig: pulumi.Output[str]
    """The cluster's kubeconfig, as a secret. It signs in with the command `byoc`, which must be on
    PATH."""
    buckets: pulumi.Output[Mapping[str, str]]
    """The names of the buckets, under the keys `data`, `backup` and `monitoring`."""
    kubernetes_provider: pulumi.ProviderResource
    """A provider with which you can create your own objects in the cluster."""
    warehouse_list: WarehouseList
    """Internal: `Warehouse` and `Service` register themselves here."""

    _cloud: ClassVar[Cloud]
    _stand_ins: ClassVar[StandIns]

    def __init__(
        self, name: str, args: Mapping[str, Any], opts: pulumi.ResourceOptions | None
    ) -> None:
        opts = opts or pulumi.ResourceOptions()
        arguments = self._read(name, args)
        config = arguments.parse()
        try:
            refuse_open_database(config)
            require_current_image(config)
            config = arguments.with_outputs(config)
            auth_key = find_auth_key(config.tailscale, Path(pulumi.get_root_directory()))
        except ConfigError as error:
            raise arguments.error(error.problems) from None
        except ComponentError as error:
            raise pulumi.RunError(f"{arguments.source}: {python_words(str(error))}") from None
        type_, given = deployment_type(self._cloud), given_provider(self._cloud, opts)
        if given is None:
            warn_of_provider_settings(arguments.source, self._cloud)
        checked = check_before_registration(
            arguments,
            urn=pulumi.create_urn(name, type_, opts.parent),
            has_aliases=bool(opts.aliases),
            provider_values={} if given is None else self._provider_values(given),
        )
        # No child is registered before its parent, which waits for the checks.
        waiting = pulumi.ResourceOptions(
            depends_on=pulumi.Output.from_input(checked), transformations=[failed_update_guard()]
        )
        super().__init__(type_, name, None, pulumi.ResourceOptions.merge(opts, waiting))
        child = pulumi.ResourceOptions(parent=self, protect=opts.protect)
        registered = self._deploy(config, given, auth_key, child)
        self.kubernetes_provider = registered.kubernetes
        self.warehouse_list = WarehouseList(
            arguments=arguments, registered=registered, protects=opts.protect is not False
        )
        self._outputs = registered.outputs
        self.endpoints = self._output("endpoints")
        self.endpoint = self.endpoints.apply(lambda at: at.get("public") or at.get("private"))
        self.cluster_name = self._output("clusterName")
        self.cluster_endpoint = self._output("clusterEndpoint")
        self.kubeconfig = self._output("kubeconfig")
        self.buckets = self._output("buckets")
        self.register_outputs(dict(registered.outputs))

    @abstractmethod
    def _provider_values(self, provider: Any) -> Mapping[str, pulumi.Output[str | None]]:
        """Returns where the user's provider creates resources, such as its region.

        Each key names the argument that must have the same value.
        """

    @abstractmethod
    def _deploy(
        self,
        config: Any,
        provider: Any | None,
        auth_key: pulumi.Output[str] | None,
        opts: pulumi.ResourceOptions,
    ) -> Registered:
        """Runs the cloud's program; with a provider of its own unless one is given."""

    def _read(self, name: str, args: Mapping[str, Any]) -> Arguments:
        source = f"Deployment {name!r}"
        problems = [
            problem_at((key,), "is set for a key that only a stack file has", right, "a value")
            for key, right in NO_ARGUMENTS.items()
            if key in args
        ]
        if SEPARATOR in name:
            wrong, right = f'contains "{SEPARATOR}"', "Use letters, digits and hyphens"
            problems.append(Problem(field="resource name", held=name, wrong=wrong, right=right))
        if problems:
            raise ArgumentError(source, tuple(problems))
        values = {"name": name, **args, "cloud": self._cloud.value}
        return read_arguments(source, values, CLOUDS[self._cloud].model, self._stand_ins)

    def _output(self, *path: str) -> pulumi.Output[Any]:
        """Returns an output of the deployment, whose value is None if its feature is turned off."""
        value: Any = self._outputs
        for key in path:
            value = None if value is None else value.get(key)
        return pulumi.Output.from_input(value)


def warn_of_provider_settings(source: str, cloud: Cloud) -> None:
    """The user's own resources need a place, so those settings are expected."""
    for key in {**runtime.get_config_env(), **runtime.CONFIG.get()}:
        package, _, name = key.partition(":")
        if package == cloud and name not in PLACES:
            remedy = "Use its arguments, or pass it a provider"
            pulumi.log.warn(f"{source}: {key} has no effect on this deployment. {remedy}.")


def given_provider(package: str, opts: pulumi.ResourceOptions) -> pulumi.ProviderResource | None:
    """Returns the user's provider for a package, from the options or else from the parent."""
    listed = opts.providers.values() if isinstance(opts.providers, Mapping) else opts.providers
    inherited = opts.parent.get_provider(f"{package}:index:Any") if opts.parent else None
    candidates = (opts.provider, *(listed or ()), inherited)
    return next((each for each in candidates if each and each.package == package), None)
