"""The database `sales` of a running warehouse, so far as a restore of tables works with it."""

import re
from dataclasses import dataclass, field

from clickhouse_byoc.controller.clickhouse.sql_client import Row
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.warehouses.server.inventory_statements import ROW_POLICIES
from clickhouse_byoc.warehouses.server.view_sources import CATALOG

ROWS = 1000
"""Each table has so many in the backup."""


@dataclass
class MemoryTables:
    tables: dict[str, int] = field(default_factory=lambda: {"live": 7})
    """Rows, by name."""
    engine: str = "Replicated"
    policies: set[str] = field(default_factory=set)
    """The drafts that are hidden."""
    rules: list[str] = field(default_factory=list)
    """The definitions of other row policies."""
    without_policies: set[str] = field(default_factory=set)
    """Addresses of replicas that have not got these."""
    operations: dict[str, dict[str, Row]] = field(default_factory=dict)
    """By address and ID."""
    outcome: Row = field(default_factory=lambda: {"status": "RESTORED", "error": ""})
    catalog: list[Row] = field(default_factory=list)
    """What the replicas answer about views."""
    arriving: int = ROWS
    fetching: set[str] = field(default_factory=set)
    """Addresses of replicas that lack rows."""
    errors: dict[str, Exception] = field(default_factory=dict)
    """Statements that match a pattern fail before they have an effect."""
    lost_answers: dict[str, Exception] = field(default_factory=dict)
    """These fail after it."""

    def rows(self, login: Login, address: str, statement: str) -> list[Row]:
        fail(self.errors, statement)
        if statement == CATALOG:
            return self.catalog
        if "AS stored_as FROM system.tables" in statement:
            return [{"stored_as": ".inner_id.1"}]
        if statement == ROW_POLICIES:
            lags = address in self.without_policies
            return [{"text": each} for each in self.rules if not lags]
        strings = re.findall(r"'([^']*)'", statement) or [""]
        drafts = {name: n for name, n in self.tables.items() if name.startswith(strings[-1])}
        known = self.operations.get(address, {})
        return {
            **{name: [] for name in ("settings", "users", "grants", "privileges")},
            "databases": [{"engine": self.engine}],
            "tables": [{"name": name} for name in self.tables],
            "row_policies": [
                {"short_name": name, "database": "sales", "table": name} for name in self.policies
            ],
            "backups": [row for name, row in known.items() if name.startswith(strings[-1])],
            "parts": [
                {
                    "database": "sales",
                    "table": name,
                    "name": "p",
                    "rows": n,
                    "bytes": n,
                    "hash": "a",
                }
                for name, n in drafts.items()
                if n
            ],
            "replicas": [{"drafts": 0 if address in self.fetching else len(drafts)}],
        }[re.findall(r"FROM system\.(\w+)", statement)[0]]

    def run(self, login: Login, address: str, statement: str, settings: object = None) -> None:
        fail(self.errors, statement)
        names = re.findall(r"`?sales`?\.`?(\w+)", statement)
        if statement.startswith("CREATE ROW POLICY OR REPLACE"):
            self.rules.append(statement.replace(" OR REPLACE", "", 1))
        elif statement.startswith("CREATE ROW POLICY"):
            self.policies.add(names[0])
        elif statement.startswith("DROP ROW POLICY"):
            self.policies.discard(names[0])
        elif statement.startswith("CREATE"):
            self.tables.setdefault(names[0], 0)
        elif statement.startswith("DROP TABLE"):
            del self.tables[names[0]]
        elif statement.startswith("RENAME"):
            assert names[1] not in self.tables
            self.tables[names[1]] = self.tables.pop(names[0])
        elif started := re.match(r"RESTORE .* id = '([^']+)'", statement):
            row = {"id": started[1], "bytes_read": 1, **self.outcome}
            self.operations.setdefault(address, {})[started[1]] = row
            for name in names[1::2]:
                self.tables[name] += self.arriving
        fail(self.lost_answers, statement)


def fail(errors: dict[str, Exception], statement: str) -> None:
    for pattern, error in errors.items():
        if re.search(pattern, statement):
            raise error
