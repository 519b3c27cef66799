"""The fields of a Service that every release can read.

Names, routing and metering use these, so that they work even where `service_from` fails.
"""

from dataclasses import dataclass

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.service_spec import Access, Role
from clickhouse_byoc.contract.unreadable import parser

ROUTING_FIELDS = ("warehouse", "access", "allowlist", "mysql")


@dataclass(frozen=True, kw_only=True)
class ServiceOutline:
    name: str
    uid: str
    warehouse: str
    display_name: str
    tags: tuple[tuple[str, str], ...]
    is_primary: bool
    read_only: bool
    allowed_cidrs: tuple[str, ...]
    mysql: bool
    deleting: bool

    @property
    def shown_name(self) -> str:
        return self.display_name or self.name


@parser
def outline_from(document: ReadOnlyDocument) -> ServiceOutline:
    meta, spec = document["metadata"], document["spec"]
    return ServiceOutline(
        name=meta["name"],
        uid=meta.get("uid", ""),
        warehouse=spec["warehouse"],
        display_name=display_name_of(document),
        tags=tags_from(spec),
        is_primary=spec.get("role") == Role.PRIMARY,
        read_only=spec.get("access") == Access.READ_ONLY,
        allowed_cidrs=tuple(each["cidr"] for each in spec.get("allowlist") or ()),
        mysql=spec.get("mysql") is True,
        deleting="deletionTimestamp" in meta,
    )


def tags_from(spec: ReadOnlyDocument) -> tuple[tuple[str, str], ...]:
    return tuple((each["key"], each.get("value", "")) for each in spec.get("tags") or ())


def display_name_of(document: ReadOnlyDocument) -> str:
    return str((document.get("spec") or {}).get("displayName", ""))


def warehouse_name_of(document: ReadOnlyDocument) -> str:
    """Returns the warehouse that a Service or a Backup names; empty if it names none."""
    return str((document.get("spec") or {}).get("warehouse", ""))
