"""The keys of a stack file for docs/configuration.md, with a heading for each section."""

from clickhouse_byoc.infra.config.document import NAMESPACE
from clickhouse_byoc.infra.config.reference import Row, rows, table

GENERAL = "General keys"


def configuration_keys() -> str:
    keys = list(rows())
    sections = {section_of(row) for row in keys if "." in row.key}
    groups: dict[str, list[Row]] = {GENERAL: []}
    for row in keys:
        name = section_of(row)
        groups.setdefault(f"`{name}`" if name in sections else GENERAL, []).append(row)
    return "\n".join(f"### {title}\n\n{table(group)}" for title, group in groups.items())


def section_of(row: Row) -> str:
    return row.key.removeprefix(NAMESPACE).partition(".")[0].removesuffix("[]")
