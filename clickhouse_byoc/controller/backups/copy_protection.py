"""Protects the names of restored copies like their originals, on all serving replicas."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.table_restore import TableRestore
from clickhouse_byoc.controller.backups.files import BackupFiles
from clickhouse_byoc.controller.backups.interfaces import RefusedError
from clickhouse_byoc.controller.clickhouse.sql_client import Row, Sql
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.sql.references import Key
from clickhouse_byoc.warehouses.backups import protection
from clickhouse_byoc.warehouses.backups.protection import Policy, UnprotectedError
from clickhouse_byoc.warehouses.backups.table_plan import some
from clickhouse_byoc.warehouses.server.creation import LONG_STATEMENTS
from clickhouse_byoc.warehouses.server.inventory_statements import ROW_POLICIES

Copies = Mapping[Key, Key]
"""The name of each copy, by the name of its original."""


@dataclass(frozen=True, kw_only=True)
class CopyProtection:
    sql: Sql
    login: Login
    peer: Peer
    serving: Sequence[Peer]
    files: BackupFiles

    def with_warnings(self, state: TableRestore, copies: Copies) -> TableRestore:
        """Says what the copies will get. Raises RefusedError if one cannot be protected."""
        policies, revocations = self.plan(copies)
        warnings = list(state.warnings)
        if names := some(".".join(copy) for copy, texts in policies.items() if texts):
            warnings.append(f"the row policies of {names} were set to those of the original")
        if names := some(sorted(revocations)):
            warnings.append(f"rights of {names} that the original does not give were revoked")
        return replace(state, warnings=tuple(warnings))

    def protect(self, copies: Copies) -> None:
        """Raises ClusterError until every serving replica has the result. It can be repeated."""
        policies, revocations = self.plan(copies)
        for statements in (*policies.values(), *revocations.values()):
            for statement in statements:
                self.sql.run(self.login, self.peer.address, statement, LONG_STATEMENTS)
        wanted = self.rules_of(copies, self.peer)
        for peer in self.serving:
            if peer != self.peer and self.rules_of(copies, peer) != wanted:
                raise ClusterError(f"replica {peer.rid} lacks the row policies or grants so far")

    def plan(self, copies: Copies) -> tuple[dict[Key, list[str]], dict[str, list[str]]]:
        """Returns the statements about policies by copy, and the revocations by user or role."""
        policies = {}
        try:
            live, grants = self.read_rules(self.peer)
            for original, copy in copies.items():
                wanted = protection.policies_of(original, live, self.recorded)
                policies[copy] = protection.policy_statements(wanted, copy, live)
        except UnprotectedError as error:
            raise RefusedError(str(error)) from error
        revocations: dict[str, list[str]] = {}
        for grantee, rows in grants.items():
            for original, copy in copies.items():
                for each in protection.revocations(original, copy, rows, self.privileges):
                    revocations.setdefault(grantee, []).append(each)
        return policies, revocations

    def rules_of(self, copies: Copies, peer: Peer) -> tuple[set[Policy], set[str]]:
        """Returns what decides about access to the copies on one replica."""
        policies, grants = self.read_rules(peer)
        rows = (row for each in grants.values() for row in each)
        return (
            {each for each in policies if any(map(each.covers, copies.values()))},
            {str(row) for row in rows if any(protection.covers(row, to) for to in copies.values())},
        )

    def read_rules(self, peer: Peer) -> tuple[list[Policy], dict[str, list[Row]]]:
        """Returns the policies, and the grants on tables by user or role."""
        grants: dict[str, list[Row]] = {}
        for row in self.rows(protection.GRANTS, peer):
            if row["access_type"] in self.privileges:
                grants.setdefault(row["grantee"], []).append(row)
        shown = (text for row in self.rows(ROW_POLICIES, peer) for text in row.values())
        policies = protection.parse_policies(shown)
        if hiding := protection.hiding_access(policies, self.login.user):
            raise ClusterError(f"the row policy {hiding} may hide grants from the controller")
        return policies, grants

    @cached_property
    def recorded(self) -> list[Policy]:
        files = [text for _, text in self.files.read(protection.POLICY_FILES)]
        return protection.policies_in_backup(files, self.rows(protection.GRANTEES, self.peer))

    @cached_property
    def privileges(self) -> dict[str, set[str]]:
        return protection.table_privileges(self.rows(protection.PRIVILEGES, self.peer))

    def rows(self, statement: str, peer: Peer) -> list[Row]:
        return self.sql.rows(self.login, peer.address, statement)
