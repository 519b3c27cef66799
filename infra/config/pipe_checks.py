"""Checks of pipes that involve several keys, for the stack file and for the library's `Pipe`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from clickhouse_byoc.contract.destinations import Destination, check_source
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.pipes.sources import has_credentials_in_url, source_from
from clickhouse_byoc.contract.service_spec import Access
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config.destinations import destinations_of
from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.config.section import Finding

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig


def check_pipes(config: AnyConfig) -> Iterator[Finding]:
    names: set[str] = set()
    for index, warehouse in enumerate(config.warehouses):
        for position, service in enumerate(warehouse.services):
            at = ("warehouses", index, "services", position)
            if service.pipes and service.access is Access.READ_ONLY:
                right = "Move its pipes to a service that writes"
                yield Finding((*at, "access"), "cannot load the rows of a pipe", right)
            for number, pipe in enumerate(service.pipes):
                path: tuple[str | int, ...] = (*at, "pipes", number)
                if pipe.name in names:
                    yield Finding((*path, "name"), "is used twice", "Use a unique name")
                names.add(pipe.name)
                spec = pipe.model_dump(mode="json", by_alias=True, exclude_none=True)
                for each in spec_problems(spec, destinations_of(config)):
                    place = (*path, *each.field.split("."))
                    also = (("destinations",), (*path, "source"))
                    yield Finding(place, each.wrong, each.right, also)


def spec_problems(spec: Document, destinations: Sequence[Destination]) -> Iterator[Problem]:
    if problems := list(shape_problems(spec["source"], spec.get("destination", {}))):
        yield from problems
        return
    if has_credentials_in_url(spec["source"]):
        wrong, right = "has a URL with credentials", "Put them into credentialsSecret"
        yield Problem(field="source", held=None, wrong=wrong, right=right)
        return
    yield from source_problems(spec["source"], None, destinations)
    if (keys := source_from(spec["source"]).credentials) and "credentialsSecret" not in spec:
        right = f"Name a Secret with the keys {' and '.join(keys)}"
        yield Problem(field="credentialsSecret", held=None, wrong="", right=right)


def shape_problems(source: Document, destination: Document) -> Iterator[Problem]:
    if len(source) != 1:
        right = "Set one of bucket, kafka and postgres"
        yield Problem(field="source", held="a dict", wrong=f"has {len(source)} kinds", right=right)
    elif "postgres" not in source:
        for name in ("table", "columns"):
            if name not in destination:
                right = "Set it: a program does not read the source"
                yield Problem(field=f"destination.{name}", held=None, wrong="", right=right)


def source_problems(
    section: Document, credentials: Sequence[str] | None, destinations: Sequence[Destination]
) -> Iterator[Problem]:
    """Checks the addresses and credentials of a source whose Outputs are resolved.

    `credentials` lists the keys that were given. It is None if the user brings their own Secret.
    """
    source = source_from(section)
    try:
        for address in source.addresses:
            check_source(destinations, address)
    except InvalidRequestError as error:
        wrong = f"is refused. {error.problem.removesuffix('.')}"
        right = "Use HOST:PORT of a source that is in destinations of the deployment"
        yield Problem(field="source", held="its address", wrong=wrong, right=right)
    needed = sorted(map(str, source.credentials))
    if credentials is not None and sorted(credentials) != needed:
        yield Problem(
            field="credentials",
            held=", ".join(credentials) or None,
            wrong="does not fit the authentication of the source",
            right=f"Set {' and '.join(needed)}" if needed else "Remove it",
        )
