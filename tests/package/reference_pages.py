"""Write the generated parts of the pages under docs/: `python -m tests.package.reference_pages`.

A page holds its own text, and between two marks what the code says. The types of the library's
arguments are written too.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

from tests.package.access_tables import access_permissions, access_tables
from tests.package.alert_table import alert_table
from tests.package.argument_types import sources as argument_types
from tests.package.command_reference import command_reference
from tests.package.configuration_tables import configuration_keys
from tests.package.object_fields import (
    access_policy_fields,
    access_request_fields,
    backup_fields,
    pipe_fields,
    service_fields,
    warehouse_fields,
)
from tests.package.server_settings import server_settings
from tests.package.telemetry_examples import state_example, usage_example

DOCS = Path(__file__).parents[2] / "docs"
COMMAND = "python -m tests.package.reference_pages"

PARTS: dict[str, dict[str, Callable[[], str]]] = {
    "configuration.md": {"configuration keys": configuration_keys},
    "cli.md": {"commands": command_reference},
    "objects.md": {
        "fields of a Warehouse": warehouse_fields,
        "fields of a Service": service_fields,
        "fields of a Backup": backup_fields,
        "fields of a Pipe": pipe_fields,
        "fields of an AccessRequest": access_request_fields,
        "fields of an AccessPolicy": access_policy_fields,
    },
    "access-requests.md": {
        "permissions": access_permissions,
        "system tables": access_tables,
    },
    "alerts.md": {"alerts": alert_table},
    "control-plane.md": {"settings": server_settings},
    "data-flows.md": {"state message": state_example, "usage object": usage_example},
}


def page(name: str, text: str) -> str:
    """The page's text with its generated parts as the code has them now."""
    for part, write in PARTS[name].items():
        begin, end = f"<!-- generated: {part} -->", f"<!-- end: {part} -->"
        before, found, rest = text.partition(begin)
        _, closed, after = rest.partition(end)
        if not (found and closed):
            raise ValueError(f"docs/{name} has no {begin} ... {end}")
        text = f"{before}{begin}\n\n{write().strip()}\n\n{end}{after}"
    return text


def main() -> None:
    for name in PARTS:
        file = DOCS / name
        file.write_text(page(name, file.read_text()))
    for file, source in argument_types().items():
        file.write_text(source)


if __name__ == "__main__":
    main()
