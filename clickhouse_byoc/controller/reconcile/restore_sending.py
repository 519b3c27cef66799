"""Sends the statement of a restore's current step, and names the objects that fail."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, reduce

from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.restore import MAX_LISTED_NAMES, MissingAccess, Restore, RestoreStage
from clickhouse_byoc.controller.backups.files import BackupFiles
from clickhouse_byoc.controller.backups.interfaces import BackupTools, RefusedError, keys_of
from clickhouse_byoc.controller.backups.packed_parts import newest_versions
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.sql.reduction import expires_rows
from clickhouse_byoc.sql.references import Key
from clickhouse_byoc.warehouses.backups import batches
from clickhouse_byoc.warehouses.backups.isolation import Isolated, isolate, own_disk
from clickhouse_byoc.warehouses.backups.table_plan import describe_ttl, describe_unreplicated
from clickhouse_byoc.warehouses.server.creation import describe_error, without_secrets


@dataclass(frozen=True, kw_only=True)
class RestoreSender:
    restore: Restore
    warehouse: Warehouse
    tools: BackupTools
    login: Login
    peer: Peer

    @cached_property
    def files(self) -> BackupFiles:
        place = self.restore.place
        if place is None:
            raise RefusedError("the location of the backup is not known")
        keys = keys_of(self.tools, self.warehouse.namespace, place)
        return BackupFiles(store=self.tools.store, place=place, keys=keys, path=self.restore.path)

    @cached_property
    def definitions(self) -> list[Definition]:
        return self.files.definitions()

    @cached_property
    def isolated(self) -> Sequence[Isolated]:
        """These are recorded once, before anything of the backup is created."""
        isolated = self.tools.objects.isolated_objects(self.warehouse)
        if isolated is None:
            isolated = isolate(self.definitions, drop_ttl=self.drops_ttl)
            self.tools.objects.record_isolated(self.warehouse, isolated)
        return isolated

    @cached_property
    def units(self) -> list[batches.Unit]:
        return batches.units_of(self.restore.stage, self.definitions, self.isolated)

    @property
    def drops_ttl(self) -> bool:
        return self.warehouse.restore_from is not None and self.warehouse.restore_from.without_ttl

    def with_findings(self) -> Restore:
        """Backups of earlier releases and of other clusters have no record of their mutations."""
        unapplied = self.files.unapplied_mutations(self.files.parts())
        inactive = tuple(str(each) for each in self.isolated if each.inactive)
        moved = [
            f"the own disk of {each.definition.name}, whose rows are in the warehouse's storage"
            for each in self.isolated
            if each.rewritten and own_disk(each.definition)
        ]
        lacking = (*unapplied[:MAX_LISTED_NAMES], *moved[:MAX_LISTED_NAMES])
        expiring = [each.name for each in self.definitions if expires_rows(each)]
        stored = self.files.tables_with_files()
        with_rows = (each for each in self.definitions if each.key in stored)
        return replace(
            self.restore,
            inactive=inactive,
            inactive_count=len(inactive),
            rewritten=sum(each.rewritten for each in self.isolated),
            not_restored=tuple(dict.fromkeys((*self.restore.not_restored, *lacking))),
            warnings=(
                *describe_ttl(expiring, dropped=self.drops_ttl),
                *describe_unreplicated(with_rows, self.peer.rid),
            ),
        )

    def with_rewritten(self) -> Restore:
        """Creates the objects that get another definition than in the backup."""
        restore, name = self.restore, self.warehouse.name
        wanted = [each.definition for each in self.isolated if each.rewritten]
        refused = self.tools.sql.create_rewritten(self.login, self.peer, wanted)
        return restore.with_differing(
            batches.describe_uncreated(each, restore, name, why) for each, why in refused
        )

    def choose_batch(self, restore: Restore) -> tuple[Restore, list[tuple[str, str]]]:
        """Returns the state with the batch, and the objects that its statement leaves out."""
        if restore.stage is not RestoreStage.REWRITTEN and not restore.had_failure:
            return restore, [each.definition.key for each in self.isolated]
        left = self.units[restore.position :]
        batch = left[: restore.batch or None]
        restore = replace(restore, batch=len(batch), units=len(self.units))
        chosen = [each for unit in batch for each in unit]
        if restore.stage is not RestoreStage.STRUCTURE:
            restore, chosen = self.only_empty(restore, chosen)
        keys = {each.key for each in chosen}
        return restore, [each.key for each in self.definitions if each.key not in keys]

    def only_empty(
        self, restore: Restore, wanted: Sequence[Definition]
    ) -> tuple[Restore, list[Definition]]:
        """A statement that fails has filled some tables. Merges are paused, so such a table is
        whole if it has as many parts as in the backup."""
        found = self.tools.sql.contents(self.login, self.peer)
        there = [each for each in wanted if each.key in found]
        filled = [each for each in there if each.database != "system" and found[each.key].rows]
        stored = self.files.count_parts() if filled else {}
        why = "the table was not empty, and has fewer parts than in the backup"
        restore = restore.with_differing(
            batches.describe_failure((each,), restore, self.warehouse.name, why)
            for each in filled
            if 0 < found[each.key].parts < stored.get(each.key, 0)
        )
        return restore, [each for each in there if each not in filled]

    def raise_versions(self, without: Collection[Key]) -> None:
        """Prepares the tables that the statement fills."""
        left_out = set(without)
        versions = newest_versions(self.files, lambda key: key not in left_out)
        self.tools.sql.raise_versions(self.login, self.peer, versions)

    def with_failure(self, after: Restore, error: str) -> Restore:
        """Records the object that has failed alone."""
        unit = self.units[self.restore.position]
        why = describe_error(reduce(without_secrets, unit, error))
        if batches.is_access(unit):
            after = replace(after, missing_access=MissingAccess.FAILED)
        finding = batches.describe_failure(unit, self.restore, self.warehouse.name, why)
        return after.with_differing([finding])
