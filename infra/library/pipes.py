"""A pipe as a resource of a program."""

import re
from collections.abc import Iterable, Mapping
from typing import Any, NotRequired

import pulumi
import pulumi_kubernetes as kubernetes

from clickhouse_byoc.components.kubernetes.secrets import secret_data
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import NAMESPACE, PIPE_LABEL
from clickhouse_byoc.contract.pipes.model import MAX_PIPE_NAME_LENGTH, SECRET_PREFIX, SPEC
from clickhouse_byoc.infra.config.destinations import destinations_of
from clickhouse_byoc.infra.config.pipe_checks import shape_problems, source_problems
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.library.deployment import BaseDeployment
from clickhouse_byoc.infra.library.errors import ArgumentError, python_problem
from clickhouse_byoc.infra.library.pipe_inputs import PipeSettings
from clickhouse_byoc.infra.library.pipe_spec import SpecReader
from clickhouse_byoc.infra.library.warehouse_list import WarehouseList
from clickhouse_byoc.infra.library.warehouses import Service
from clickhouse_byoc.infra.warehouses import LABELS, create_pipe, is_plain

NAME = re.compile(rf"[a-z]([a-z0-9-]{{0,{MAX_PIPE_NAME_LENGTH - 2}}}[a-z0-9])?")


class PipeArgs(PipeSettings):
    service: Service | str
    """The service that loads the rows: a `Service`, or the name of a service of `deployment`."""
    deployment: NotRequired[BaseDeployment]
    """The `Deployment` of the service, if `service` is a name."""
    name: NotRequired[str]
    """The name of the pipe. It defaults to the name of the resource."""
    credentials: NotRequired[Mapping[str, pulumi.Input[str]]]
    """The credentials for the source. They are stored in a Secret, and encrypted in the state.
    With `credentials_secret` instead, they stay out of the state."""


class Pipe(pulumi.ComponentResource):
    """Loads rows from a bucket, Kafka or PostgreSQL. Deleting it keeps the tables."""

    name: pulumi.Output[str]

    def __init__(
        self, name: str, args: PipeArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        source, values = f"Pipe {name!r}", dict[str, Any](args)
        warehouses, service, after = find_service(source, values)
        own_name, credentials = values.pop("name", name), dict(values.pop("credentials", {}))
        reader = SpecReader()
        spec = reader.read(SPEC, values | {"service": service}, "")
        if not isinstance(own_name, str) or not NAME.fullmatch(own_name):
            right = f"Use up to {MAX_PIPE_NAME_LENGTH} lower-case letters, digits and hyphens"
            reader.refuse("name", f'"{own_name}"', "is not a valid name", right)
        if credentials and "credentialsSecret" in spec:
            wrong = "is set together with credentials_secret"
            reader.refuse("credentials", "a value", wrong, "Use one of them")
        refuse(source, reader.problems)
        refuse(source, shape_problems(spec["source"], spec.get("destination", {})))
        keys = None if "credentialsSecret" in spec else list(credentials)
        destinations = destinations_of(warehouses.arguments.parse())

        def check(section: Document) -> Document:
            refuse(source, source_problems(section, keys, destinations))
            return section

        if is_plain(spec["source"]):
            check(spec["source"])
        else:  # through this field, the pipe waits for the check
            checked = pulumi.Output.from_input(spec["source"]).apply(check)
            spec["service"] = checked.apply(lambda _: service)
        super().__init__("byoc:kubernetes:Pipe", name, None, opts)
        child = pulumi.ResourceOptions(
            parent=self, provider=warehouses.registered.kubernetes, depends_on=after
        )
        if credentials:
            spec["credentialsSecret"] = create_secret(name, own_name, credentials, child)
        made = create_pipe(name, own_name, spec, child)
        self.name = made.id.apply(lambda _: own_name)
        self.register_outputs({"name": self.name})


def find_service(
    source: str, values: dict[str, Any]
) -> tuple[WarehouseList, str, list[pulumi.Resource]]:
    """Removes `service` and `deployment` from `values`, and returns what they refer to.

    The pipe depends on the returned resources, because it needs them to clean up when it is
    deleted.
    """
    service, deployment = values.pop("service", None), values.pop("deployment", None)
    if isinstance(service, Service):
        declared = service.declaration
        return declared.warehouses, declared.name, list(declared.before_pipes)
    if isinstance(service, str) and isinstance(deployment, BaseDeployment):
        return deployment.warehouse_list, service, [deployment]
    raise TypeError(f"{source}: set service to a Service resource, or to a name and set deployment")


def refuse(source: str, problems: Iterable[Problem]) -> None:
    if found := tuple(python_problem(each, {}) for each in problems):
        raise ArgumentError(source, found)


def create_secret(
    name: str, pipe: str, credentials: Mapping[str, pulumi.Input[str]], opts: pulumi.ResourceOptions
) -> pulumi.Output[str]:
    """Creates the Secret with a pipe's credentials, and returns its name.

    Pulumi generates the name. So new credentials get a new Secret, which the controller notices.
    """
    replaced = pulumi.ResourceOptions(replace_on_changes=["data", "stringData"])
    secret = kubernetes.core.v1.Secret(
        SECRET_PREFIX + re.sub("[^a-z0-9]+", "-", name.lower()),
        metadata={"namespace": NAMESPACE, "labels": {**LABELS, PIPE_LABEL: pipe}},
        immutable=True,
        data=secret_data(credentials),
        opts=pulumi.ResourceOptions.merge(opts, replaced),
    )
    secret_name: pulumi.Output[str] = secret.metadata.apply(lambda meta: meta.name)
    return secret_name
