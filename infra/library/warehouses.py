"""Warehouses and services as resources of a program."""

from dataclasses import dataclass
from typing import NotRequired

import pulumi

from clickhouse_byoc.infra.config.warehouses import Role, WarehouseConfig
from clickhouse_byoc.infra.library.deployment import BaseDeployment
from clickhouse_byoc.infra.library.inputs import ServiceSettings, WarehouseSettings
from clickhouse_byoc.infra.library.warehouse_list import WarehouseList
from clickhouse_byoc.infra.warehouses import create_service, create_warehouse


class WarehouseArgs(WarehouseSettings):
    deployment: BaseDeployment
    """The `Deployment` in which the warehouse runs."""
    name: NotRequired[str]
    """The name of the warehouse. It defaults to the name of the resource."""


@dataclass(frozen=True, kw_only=True)
class Declaration:
    """What the services of a warehouse need to know about it."""

    warehouses: WarehouseList
    position: int
    config: WarehouseConfig
    is_protected: bool
    before_services: list[pulumi.Resource]
    """The resources that a service waits for. The primary joins them when it is declared."""


class Warehouse(pulumi.ComponentResource):
    """Creates a warehouse, which is a set of tables. Add a `Service` to query it.

    It is protected from deletion, unless it or its deployment has `protect=False`.
    """

    name: pulumi.Output[str]
    declaration: Declaration
    """Internal: `Service` reads this."""

    def __init__(
        self, name: str, args: WarehouseArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        source, values = f"Warehouse {name!r}", {"name": name, **args}
        deployment = values.pop("deployment", None)
        if not isinstance(deployment, BaseDeployment):
            raise TypeError(f"{source}: set deployment to a Deployment resource")
        warehouses = deployment.warehouse_list
        position, config = warehouses.add_warehouse(source, values)
        super().__init__("byoc:kubernetes:Warehouse", name, None, opts)
        registered = warehouses.registered
        child = pulumi.ResourceOptions(
            parent=self,
            provider=registered.kubernetes,
            depends_on=list(registered.before_warehouses),
            protect=protection(opts, default=warehouses.protects),
        )
        place = registered.warehouse_fields.get(config.name, {})
        made = create_warehouse(name, config, place, child)
        self.declaration = Declaration(
            warehouses=warehouses,
            position=position,
            config=config,
            is_protected=bool(child.protect),
            before_services=[*registered.before_warehouses, made],
        )
        self.name = made.id.apply(lambda _: config.name)
        self.register_outputs({"name": self.name})


class ServiceArgs(ServiceSettings):
    warehouse: Warehouse
    """The warehouse whose tables the service queries."""
    name: NotRequired[str]
    """The name of the service. It defaults to the name of the resource."""


@dataclass(frozen=True, kw_only=True)
class ServiceDeclaration:
    """What the pipes of a service need to know about it."""

    warehouses: WarehouseList
    name: str
    before_pipes: tuple[pulumi.Resource, ...]


class Service(pulumi.ComponentResource):
    """Creates a service, which is a group of replicas that query a warehouse.

    Declare the primary first. It is protected like its warehouse, because deleting it can delete
    the data.
    """

    name: pulumi.Output[str]
    host: pulumi.Output[str | None]
    """The host name to which clients connect. It is None if the deployment has no domain."""
    declaration: ServiceDeclaration
    """Internal: `Pipe` reads this."""

    def __init__(
        self, name: str, args: ServiceArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        source, values = f"Service {name!r}", {"name": name, **args}
        warehouse = values.pop("warehouse", None)
        if not isinstance(warehouse, Warehouse):
            raise TypeError(f"{source}: set warehouse to a Warehouse resource")
        declared = warehouse.declaration
        config = declared.warehouses.add_service(source, values, declared.position)
        super().__init__("byoc:kubernetes:Service", name, None, opts)
        registered, is_primary = declared.warehouses.registered, config.role is Role.PRIMARY
        child = pulumi.ResourceOptions(
            parent=self,
            provider=registered.kubernetes,
            depends_on=list(declared.before_services),
            protect=protection(opts, default=is_primary and declared.is_protected),
        )
        made = create_service(name, config, declared.config, child)
        if is_primary:
            declared.before_services.append(made)
        self.declaration = ServiceDeclaration(
            warehouses=declared.warehouses, name=config.name, before_pipes=(made,)
        )
        host = registered.host_pattern and registered.host_pattern.format(service=config.name)
        self.name = made.id.apply(lambda _: config.name)
        self.host = made.id.apply(lambda _: host)
        self.register_outputs({"name": self.name, "host": self.host})


def protection(opts: pulumi.ResourceOptions | None, *, default: bool) -> bool | None:
    """Returns the user's choice of `protect`, or else the default. None inherits from the
    parent."""
    if opts is not None and opts.protect is not None:
        return opts.protect
    return True if default else None
