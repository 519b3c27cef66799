"""Creates, changes and drops the database users that warehouses declare: decision 0192."""

import base64
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.credentials import password_in
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import WAKE
from clickhouse_byoc.contract.schemas.records import plain
from clickhouse_byoc.contract.users import (
    PASSWORD_KEY,
    UserSpec,
    UserStatus,
    declared_name_problem,
    digest,
    generated_secret,
)
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Sql, SqlError
from clickhouse_byoc.controller.cluster import Cluster, Key, Login
from clickhouse_byoc.controller.health.rounds import Checks
from clickhouse_byoc.controller.kubernetes.client import SERVICE, KubeClient
from clickhouse_byoc.controller.kubernetes.credentials import data_of
from clickhouse_byoc.warehouses.server import user_statements as statements
from clickhouse_byoc.warehouses.server.declared_users import (
    UserStep,
    next_user_step,
    password_manifest,
)
from clickhouse_byoc.warehouses.server.faults import error_name
from clickhouse_byoc.warehouses.server.user_listing import DatabaseUser, read_users

NO_REPLICA = "the change waits for a running service"
EXISTS = "a user of this name exists already; set adopt to manage it, or use another name"


class UserError(ClusterError):
    """One user cannot be applied. The text goes into the status."""


@dataclass(frozen=True, kw_only=True)
class DeclaredUsers:
    kube: KubeClient
    cluster: Cluster
    sql: Sql
    namespace: str

    def due(self) -> Checks:
        names = {each.warehouse for each in self.cluster.services(self.namespace)}
        return {name: partial(self.check, Key(self.namespace, name)) for name in names}

    def check(self, key: Key) -> None:
        if (found := self.cluster.warehouse(key)) is None:
            return
        warehouse, records = found[0], {each.name: each for each in found[1].status.users}
        # A restore and a recovery bring users back, so until their end it is unknown which exist.
        is_restoring = warehouse.restore_from and not (
            warehouse.restore and warehouse.restore.ended
        )
        if is_restoring or warehouse.is_closed or warehouse.keeper_trouble or warehouse.deleting:
            return
        if (warehouse.users or records) and (login := self.cluster.login(warehouse)):
            UsersPass(tools=self, warehouse=warehouse, login=login, records=records).run()


@dataclass(kw_only=True)
class UsersPass:
    tools: DeclaredUsers
    warehouse: Warehouse
    login: Login
    records: dict[str, UserStatus]
    address: str = ""

    def run(self) -> None:
        cluster, warehouse = self.tools.cluster, self.warehouse
        wanted = dict.fromkeys(self.records) | dict(warehouse.users)
        asked = {name: self.describe_request(name, each) for name, each in wanted.items()}
        pending = [name for name in wanted if asked[name] != self.record(name).examined]
        services = cluster.services_of(Key(warehouse.namespace, warehouse.name))
        peers = sorted(cluster.peers(services), key=lambda peer: peer.read_only)
        if (
            live := self.read_live([each.address for each in peers], reload=bool(pending))
        ) is not None:
            for name, each in wanted.items():
                self.settle(name, each, live.get(name))
            return
        for name in pending:
            self.save(name, problem=NO_REPLICA)
        wakeable = (each for each in services if not each.stop_wanted)
        service = max(wakeable, key=lambda each: each.is_primary, default=None)
        call = f"users-{digest(sorted(asked.items()))}"
        if pending and service and not peers and service.requests.wake != call:
            change = {"metadata": {"annotations": {WAKE: call}}}
            self.tools.kube.patch(SERVICE, service.namespace, service.name, change)

    def describe_request(self, name: str, wanted: UserSpec | None) -> str:
        secret = (wanted and wanted.password_secret) or self.record(name).secret
        return digest(wanted, self.warehouse.users_revision, secret and self.password(secret)[1])

    def read_live(self, addresses: list[str], *, reload: bool) -> dict[str, DatabaseUser] | None:
        """Chooses a replica that answers, and returns its users. Its list can lag behind Keeper."""
        for address in addresses:
            self.address = address
            with suppress(SqlError):  # the next replica is asked
                self.execute(*[statements.RELOAD_USERS] * reload)
                return {each.name: each for each in read_users(self.rows, with_roles=False)}
        return None

    def settle(self, name: str, wanted: UserSpec | None, live: DatabaseUser | None) -> None:
        step = next_user_step(wanted, self.warehouse.users_revision, self.record(name), live)
        problem = ""
        try:
            if wanted is None:
                self.remove(name, step)
                return
            self.apply(name, wanted, step, live)
        except RejectedError as error:  # its text can quote the hash of a password
            problem = f"the server refuses the change with {error_name(str(error))}"
        except UserError as error:
            problem = str(error)
        if problem not in ("", self.record(name).problem):
            message = f"{name}: {problem}"
            self.tools.cluster.announce(self.warehouse, "UserNotApplied", message, warning=True)
        self.save(name, problem=problem, examined=self.describe_request(name, wanted))

    def apply(self, name: str, wanted: UserSpec, step: UserStep, live: DatabaseUser | None) -> None:
        if problem := declared_name_problem(name):
            raise UserError(f"the name {problem}")
        if step is UserStep.REFUSE:
            self.execute(*[statements.drop_draft(name)] * self.record(name).created)
            self.save(name, id="", created=False, applied="", secret="")
            raise UserError(EXISTS)
        if step is UserStep.CREATE:
            self.create(name, wanted)
        elif step is UserStep.GRANT:
            self.grant(name, wanted)
        elif step is UserStep.ADOPT and live:
            self.save(name, id=live.id, created=False, secret="", secret_version="")
        access, databases = (live.access, live.databases) if live else ("", ())
        if step in (UserStep.CREATE, UserStep.GRANT):
            access, databases = wanted.access, tuple(sorted(set(wanted.databases)))
        request = wanted.request(self.warehouse.users_revision)
        self.save(name, applied=request, access=access, databases=databases)
        if step is not UserStep.KEEP:
            self.announce(name, step)
        if live:
            self.follow_secret(live, wanted)

    def create(self, name: str, wanted: UserSpec) -> None:
        """Creates a draft, records its ID and renames it. So no failure leaves a user whose owner
        is unknown, and the last step fails if someone else has taken the name meanwhile."""
        secret, password, version = self.require_password(name, wanted, may_generate=True)
        draft = statements.draft_name(name)
        grants = statements.grant_access(draft, wanted.access, wanted.databases)
        self.execute(statements.drop_draft(name), statements.create_user(draft, password), *grants)
        [row] = self.rows(statements.user_id(draft))
        self.save(name, id=row["id"], created=True, secret=secret, secret_version=version)
        self.execute(statements.rename_user(draft, name))

    def grant(self, name: str, wanted: UserSpec) -> None:
        """Lets a draft pass on its grants in one statement. Several statements would interrupt the
        user's clients, and would show it the system tables for a moment."""
        draft = Login(user=statements.draft_name(name), password=statements.new_password())
        before, copy, after = statements.change_access(
            name, draft.password, wanted.access, wanted.databases
        )
        self.execute(*before)
        self.tools.sql.run(draft, self.address, copy)
        self.execute(*after)

    def follow_secret(self, live: DatabaseUser, wanted: UserSpec) -> None:
        name, record = live.name, self.record(live.name)
        if not (wanted.password_secret or record.created):  # an adopted user keeps its password
            self.save(name, secret="", secret_version="")
            return
        is_new = record.secret != generated_secret(self.warehouse.name, name)
        secret, password, version = self.require_password(name, wanted, may_generate=is_new)
        if (secret, version) == (record.secret, record.secret_version):
            return
        if others := live.other_methods:
            raise UserError(f"a new password would end its login with {others}")
        self.execute(statements.set_password(name, password, for_mysql=live.is_for_mysql))
        if secret != generated_secret(self.warehouse.name, name):
            self.delete_generated_secret(name)
        self.save(name, secret=secret, secret_version=version)

    def remove(self, name: str, step: UserStep) -> None:
        drop = [statements.drop_user(name)] if step is UserStep.DROP else []
        self.execute(*drop, statements.drop_draft(name))
        self.delete_generated_secret(name)
        del self.records[name]
        self.report()
        self.announce(name, step)

    def require_password(
        self, name: str, wanted: UserSpec, *, may_generate: bool
    ) -> tuple[str, str, str]:
        """Returns the name of the user's Secret, its password and its version."""
        secret = wanted.password_secret or generated_secret(self.warehouse.name, name)
        if may_generate and not wanted.password_secret and not self.password(secret)[1]:
            manifest = password_manifest(self.warehouse, name, statements.new_password())
            self.tools.kube.create(manifest)
        password, version = self.password(secret)
        if not password:
            raise UserError(f"there is no Secret {secret} with text in the key {PASSWORD_KEY}")
        return secret, password, version

    def password(self, secret: str) -> tuple[str, str]:
        """Returns the password in a Secret and its version, each empty if there is none."""
        found = self.tools.kube.find("Secret", self.warehouse.namespace, secret)
        text = ""
        with suppress(UnicodeDecodeError):  # reported like a missing key
            text = base64.b64decode(data_of(found).get(PASSWORD_KEY, "")).decode()
        version = "{uid}/{resourceVersion}".format_map(found["metadata"]) if found else ""
        return password_in({PASSWORD_KEY: text}, PASSWORD_KEY), version

    def delete_generated_secret(self, name: str) -> None:
        place = ("Secret", self.warehouse.namespace, generated_secret(self.warehouse.name, name))
        owners = (self.tools.kube.find(*place) or {}).get("metadata", {}).get("ownerReferences")
        if any(each["uid"] == self.warehouse.uid for each in owners or ()):
            self.tools.kube.delete(*place)

    def record(self, name: str) -> UserStatus:
        return self.records.get(name) or UserStatus(name=name)

    def save(self, name: str, **changes: Any) -> None:
        if (changed := replace(self.record(name), **changes)) != self.record(name):
            self.records[name] = changed
            self.report()

    def report(self) -> None:
        users = plain(tuple(self.records.values()))
        self.tools.cluster.report(self.warehouse, {"users": users or None})

    def announce(self, name: str, step: UserStep) -> None:
        self.tools.cluster.announce(self.warehouse, "UserApplied", f"{name}: {step.name.lower()}")

    def rows(self, statement: str) -> list[dict[str, Any]]:
        return self.tools.sql.rows(self.login, self.address, statement)

    def execute(self, *texts: str) -> None:
        for text in texts:
            self.tools.sql.run(self.login, self.address, text)
