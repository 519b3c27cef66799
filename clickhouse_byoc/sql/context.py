"""The context of a statement, which the server reports once and every step carries."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from clickhouse_byoc.sql.forms import Steps, select, unreadable
from clickhouse_byoc.sql.mutations import SYNC_SETTINGS, own_settings
from clickhouse_byoc.sql.statement import Statement, quote, unquote

SETTINGS = (
    *SYNC_SETTINGS,
    "max_query_size",
    "distributed_ddl_task_timeout",
    "check_table_dependencies",
    "check_referential_table_dependencies",
)
DROP_LIMIT = "max_table_size_to_drop"
QUESTION_SETTINGS = (*SETTINGS, DROP_LIMIT, "database", "profile", "compatibility", "dialect")
FACTS = (
    b"[[currentDatabase(), currentUser(), displayName()], currentRoles(), defaultRoles(),"
    b" groupArrayIf(name, engine != 'Replicated'), [%s]]"
    % b", ".join(b"toString(getSetting('%s'))" % name.encode() for name in SETTINGS)
)


@dataclass(frozen=True, kw_only=True, order=True)
class Table:
    database: str
    name: str

    def __bytes__(self) -> bytes:
        return b"%s.%s" % (backquote(self.database), backquote(self.name))

    def __str__(self) -> str:
        return bytes(self).decode()

    @property
    def pair(self) -> bytes:
        return b"(%s, %s)" % (quote(self.database.encode()), quote(self.name.encode()))


@dataclass(frozen=True, kw_only=True)
class Context:
    database: str
    user: str
    replica: str
    """The server's display name."""
    roles: Sequence[str]
    """Empty if the user has its default roles."""
    local_databases: Sequence[str]
    """Those that are not Replicated."""
    settings: Mapping[str, str]
    may_lag: bool = False
    """Copies take the rows that the replica has, without waiting for others."""

    def is_on(self, setting: str) -> bool:
        return self.settings[setting].lower() not in ("0", "false")

    @property
    def max_query_size(self) -> int:
        return int(self.settings["max_query_size"])

    def with_settings_of(self, statement: Statement) -> Context:
        own = {
            name: unquote(statement.text_at(index)).decode(errors="replace")
            for name, index in own_settings(statement)
            if name in QUESTION_SETTINGS and name != "max_query_size"
        }
        database = own.get("database") or self.database
        return replace(self, database=database, settings={**self.settings, **own})

    def http_parameters(self, *, in_session: bool) -> dict[str, str | list[str]]:
        """Without `session_check`, the server would replace an expired session by an empty one."""
        check = {"session_check": "1"} if in_session else {}
        return {"database": self.database, "role": list(self.roles), **check}


def carries_to_questions(name: str) -> bool:
    """Other settings and HTTP parameters of the client could change the answer to a question."""
    return name in QUESTION_SETTINGS or name.startswith(("param_", "session_"))


def read_context() -> Steps[Context]:
    """As the first request of a statement, it also checks the login."""
    match (yield from select(FACTS, b"system.databases")):
        case [[database, user, replica], roles, default_roles, local, values]:
            return Context(
                database=database,
                user=user,
                replica=replica,
                roles=[] if roles == default_roles else roles,
                local_databases=local,
                settings=dict(zip(SETTINGS, values, strict=True)),
            )
    raise unreadable()


def resolve_table(statement: Statement, first: int, context: Context) -> Steps[Table]:
    """Returns the table whose name starts at this token."""
    name, dot = (yield from resolve_name(statement, first)), statement.after(first)
    if statement.text_at(dot) != b".":
        return Table(database=context.database, name=name)
    return Table(database=name, name=(yield from resolve_name(statement, dot + 1)))


def resolve_name(statement: Statement, index: int) -> Steps[str]:
    """Asks the server for the value of a parameter, which a session may hold."""
    if statement.text_at(index) != b"{":
        return unquote(statement.text_at(index)).decode(errors="replace")
    return str((yield from select(b"{%s:String}" % statement.text_at(index + 1))))


def backquote(name: str) -> bytes:
    return quote(name.encode(), b"`")
