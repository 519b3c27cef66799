"""Confirms that a change of the stack file may delete data."""

from typing import Annotated

from pydantic import AfterValidator

from clickhouse_byoc.infra.config.section import AnyCase, pattern_validator

DESCRIPTION = (
    "Buckets, volumes, warehouses, services and pipes that a change of this file may delete with"
    " their data. `byoc preview` prints the entries that a change needs"
)

Deletion = Annotated[
    str,
    AnyCase,
    AfterValidator(
        pattern_validator(
            r"(bucket|volumes|warehouse|service|pipe)/[a-z0-9][a-z0-9.-]*",
            "does not name something that can be deleted",
            "Use an entry that `byoc preview` prints, such as warehouse/main",
        )
    ),
]
