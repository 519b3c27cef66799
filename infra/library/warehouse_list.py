"""The warehouses and services that a program has declared for one deployment."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.config.warehouses import ServiceConfig, WarehouseConfig
from clickhouse_byoc.infra.library.arguments import Arguments, read_arguments
from clickhouse_byoc.infra.library.errors import ArgumentError
from clickhouse_byoc.infra.registered import Registered

POSITION = re.compile(r"^warehouses\[\d+\]\.(services\[\d+\]\.)?")


@dataclass(kw_only=True)
class WarehouseList:
    """Checks each as if the deployment's arguments listed it: against the others, and the nodes."""

    arguments: Arguments
    registered: Registered
    protects: bool
    _declared: list[dict[str, Any]] = field(default_factory=list)

    def add_warehouse(self, source: str, values: Mapping[str, Any]) -> tuple[int, WarehouseConfig]:
        """Returns the warehouse's index and its configuration."""
        warehouse = dict(read_arguments(source, values, WarehouseConfig, {}).document)
        if "services" in warehouse:
            raise TypeError(f"{source}: declare its services as Service resources")
        return len(self._declared), self._accept(source, [*self._declared, warehouse])[-1]

    def add_service(self, source: str, values: Mapping[str, Any], position: int) -> ServiceConfig:
        service = read_arguments(source, values, ServiceConfig, {}).document
        if "pipes" in service:
            raise TypeError(f"{source}: declare its pipes as Pipe resources")
        declared, warehouse = list(self._declared), self._declared[position]
        if "services" not in warehouse and service.get("role") == "secondary":
            problem = Problem(
                field="role",
                held='"secondary"',
                wrong=f"is too early: warehouse {warehouse['name']} has no primary",
                right="Declare its primary Service first",
            )
            raise ArgumentError(source, (problem,))
        declared[position] = {**warehouse, "services": [*warehouse.get("services", ()), service]}
        return self._accept(source, declared)[position].services[-1]

    def _accept(self, source: str, declared: list[dict[str, Any]]) -> tuple[WarehouseConfig, ...]:
        """Validates the declared warehouses, and remembers them if they are valid.

        The checks require a primary, so a warehouse that has none yet gets a placeholder.
        """
        complete = [
            {"services": [{"name": f"no-service-{index}", "role": "primary"}], **warehouse}
            for index, warehouse in enumerate(declared)
        ]
        listed = self.arguments.document.get("warehouses") or []
        document = {**self.arguments.document, "warehouses": [*listed, *complete]}
        try:
            config = replace(self.arguments, document=document).parse()
        except ArgumentError as error:
            own = (replace(each, field=POSITION.sub("", each.field)) for each in error.problems)
            raise ArgumentError(source, tuple(own)) from None
        self._declared = declared
        return config.warehouses[len(listed) :]
