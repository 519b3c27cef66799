"""Statements that a Replicated database refuses, as several that it accepts.

The steps only decide. The ingress, `byoc sql` and the query endpoint each send them.
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Generator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise

from clickhouse_byoc.sql import populate
from clickhouse_byoc.sql.alters import split_alter
from clickhouse_byoc.sql.databases import database_statement, on_all_replicas, unshared_among
from clickhouse_byoc.sql.mutations import names_in, starts_settings
from clickhouse_byoc.sql.refusals import SCHEMA_VERBS, UNKNOWN_STORAGE, Form, next_form, shared_form
from clickhouse_byoc.sql.statement import Statement, first_word, quote, unquote
from clickhouse_byoc.sql.typed_text import result_record, text_record
from clickhouse_byoc.sql.unsupported import why_unsupported

REFUSALS = ("48", "344", "392")
"""NOT_IMPLEMENTED, SUPPORT_IS_DISABLED and QUERY_IS_PROHIBITED."""
TABLE_EXISTS, UNKNOWN_TABLE, UNKNOWN_DATABASE, ABORTED = "57", "60", "81", "236"
NEW_TABLE_PREFIX = b"_byoc_new_"
TABLES = (
    b"SELECT groupArray((name, engine)) AS tables FROM system.tables"
    b" WHERE database = %s AND NOT startsWith(name, '.') AND %s"
)
HAS_ROWS = (
    b"(match(engine, 'MergeTree$|Log$') OR engine IN ('Memory', 'KeeperMap', 'MaterializedView'))"
    b" AND NOT match(create_table_query, '^CREATE MATERIALIZED VIEW [^(]* TO ')"
)


@dataclass(frozen=True)
class Question(Form):
    """A query whose answer is one row in JSON, and not for the client."""

    settings: Mapping[str, str] = field(default_factory=lambda: {"log_queries": "0"})

    @property
    def sent(self) -> bytes:
        return self.text + b" FORMAT JSONEachRow"


@dataclass(frozen=True)
class Reply:
    code: str = ""
    """The error code, if there was an error."""
    text: str = ""


Steps = Generator[Form, Reply, Reply]


def steps_for(text: bytes) -> Steps | None:
    statement = Statement.parse(text).without_cluster()
    if statement.tokens and statement.tokens[-1].text == b";":
        statement = Statement.parse(statement.text[: statement.start_of(-1)])
    if reason := why_unsupported(statement):
        return refuse(reason)
    if parts := split_alter(statement) or split_rename(statement):
        return run_in_order([Form(each, {"alter_sync": "1"}) for each in parts[:-1]], parts[-1])
    if new := filled_table(statement):
        return create_filled(new)
    if view := populate.populated_view(statement):
        return create_populated(view)
    for words in ((b"ALL", b"TABLES", b"FROM"), (b"TABLES", b"FROM"), (b"DATABASE",)):
        if statement.has_words(0, b"TRUNCATE", *words) and statement.text_at(len(words) + 1):
            return empty_database(statement, len(words) + 1)
    return None


def translation_of(typed: Statement) -> Form | Steps | None:
    """Returns what to send if all its databases are shared, or None if that is the typed text. A
    refused attempt counts as a failed query, so one is made only if a database may be local."""
    form = shared_form(typed)
    return steps_for(form.text) or (None if form == Form(typed.text) else form)


def first_form(text: bytes, send: Callable[[Form], Reply]) -> Form | Steps:
    """Before a translation, it puts the typed text into the query log."""
    first: Form | Steps = Form(on_all_replicas(text))
    if first_word(text) in SCHEMA_VERBS and not database_statement(text):
        typed = Statement.parse(text)
        if (translation := translation_of(typed)) and is_shared(typed, send):
            first = translation
    if first != Form(text):
        send(text_record(text))
    return first


def is_shared(typed: Statement, send: Callable[[Form], Reply]) -> bool:
    """False also if that is not known: a parameter can name any database."""
    if any(each.text == b"{" for each in typed.tokens):
        return False
    return send(Question(unshared_among(names_in(typed)))) == Reply()


def run_steps(steps: Steps, send: Callable[[Form], Reply]) -> Reply:
    def send_until_accepted(form: Form) -> Reply:
        reply = send(form)
        following = next_form(form, reply.code)
        return reply if following is None else send_until_accepted(following)

    try:
        form = next(steps)
        while True:
            form = steps.send(send_until_accepted(form))
    except StopIteration as end:
        reply: Reply = end.value
    if reply.code:
        send(result_record(reply.code))
    return reply


def failure(code: str, message: str) -> Reply:
    return Reply(code, f"Code: {code}. DB::Exception: {message}")


def refuse(reason: str) -> Steps:
    yield from ()
    return failure(UNKNOWN_STORAGE, reason)


def run_in_order(first: Sequence[Form], last: bytes) -> Steps:
    forms = [*first, Form(last)]
    for done, form in enumerate(forms):
        reply = yield form
        if reply.code and done:
            note = (
                f"The statement ran in {len(forms)} steps, and those before step {done + 1} stay."
            )
            return Reply(reply.code, f"{reply.text} {note}")
        if reply.code:
            return reply
    return Reply()


def split_rename(statement: Statement) -> list[bytes]:
    commas = [index for index in statement.outermost() if statement.text_at(index) == b","]
    has_settings = any(starts_settings(statement, index) for index in statement.outermost())
    if not statement.has_words(0, b"RENAME", b"TABLE") or not commas or has_settings:
        return []
    edges = list(pairwise([1, *commas, len(statement.tokens)]))
    if any(end <= before + 1 for before, end in edges):
        return []
    return [b"RENAME TABLE " + statement.source(before + 1, end) for before, end in edges]


@dataclass(frozen=True, kw_only=True)
class FilledTable:
    statement: Statement
    name: range
    """Tokens of the name, including the database."""
    source: int
    """The token after AS."""

    @property
    def is_clone(self) -> bool:
        return self.statement.has_words(self.source - 2, b"CLONE")

    def definition(self, name: bytes) -> bytes:
        statement, end = self.statement, self.source - 1 - self.is_clone
        clauses = statement.source(self.name.stop, end) if end > self.name.stop else b""
        rest = statement.source(self.source - 1, len(statement.tokens))
        return b"CREATE TABLE %s %s %s%s" % (
            name,
            clauses,
            b"" if self.is_clone else b"EMPTY ",
            rest,
        )

    def filling(self, name: bytes) -> Form:
        statement = self.statement
        if self.is_clone:
            source = statement.source(self.source, statement.end_of_name(self.source))
            return Form(b"ALTER TABLE %s ATTACH PARTITION ALL FROM %s" % (name, source))
        return insert_query(name, statement, self.source)


def insert_query(name: bytes, statement: Statement, first: int) -> Form:
    """Inserts the rows of the query that starts at this token of a definition."""
    end = len(statement.tokens)
    if statement.has_words(end - 2, b"COMMENT") and statement.text_at(end - 1)[:1] == b"'":
        end -= 2
    query = statement.source(first, end)
    return Form(b"INSERT INTO %s %s" % (name, query), {"insert_deduplicate": "0"})


def filled_table(statement: Statement) -> FilledTable | None:
    """Recognizes `CREATE TABLE ... AS SELECT` and `CLONE AS`."""
    beginnings = ((b"CREATE",), (b"REPLACE",), (b"CREATE", b"OR", b"REPLACE"))
    verbs = next((each for each in beginnings if statement.has_words(0, *each, b"TABLE")), None)
    if verbs is None:
        return None
    first = len(verbs) + 1
    first += 3 * statement.has_words(first, b"IF", b"NOT", b"EXISTS")
    name = range(first, statement.end_of_name(first))
    for index in (each for each in statement.outermost() if each >= name.stop):
        following = statement.text_at(index + 1).upper()
        if not statement.has_words(index, b"AS") or not following:
            continue
        before = statement.tokens[index - 1].word if index > name.stop else b""
        if before == b"EMPTY":
            return None
        if before == b"CLONE" or following in (b"SELECT", b"WITH", b"FROM", b"("):
            return FilledTable(statement=statement, name=name, source=index + 1)
    return None


def create_filled(new: FilledTable) -> Steps:
    def fill(draft: bytes) -> Steps:
        reply = yield Form(new.definition(draft))
        return reply if reply.code else (yield new.filling(draft))

    return create_as_draft(new.statement, new.name, fill)


def create_populated(view: populate.PopulatedView) -> Steps:
    """Replicas cannot start a view and read its source in the same moment. So the view is kept only
    if its sources have got no rows in between."""

    def fill(draft: bytes) -> Steps:
        if view.obstacle:
            return failure(REFUSALS[0], view.obstacle)
        before = yield from last_blocks(view)
        reply = before if before.code else (yield Form(view.definition(draft)))
        reply = reply if reply.code else (yield insert_query(draft, view.statement, view.source))
        after = reply if reply.code else (yield from last_blocks(view))
        if after.code:
            return after
        return Reply() if after == before else failure(ABORTED, populate.SOURCE_CHANGED)

    return create_as_draft(view.statement, view.name, fill)


def last_blocks(view: populate.PopulatedView) -> Steps:
    """Its reply changes with each insert into a source of the view, on any replica."""
    reply = yield Question(view.sources_query)
    if reply.code:
        return reply
    tables = json.loads(reply.text)["tables"]
    for names in tables:
        table = b".".join(quote(name.encode(), b"`") for name in names)
        if (reply := (yield Form(b"SYSTEM SYNC REPLICA %s LIGHTWEIGHT" % table))).code:
            return reply
    return (yield Question(populate.last_blocks_query(tables)))


def create_as_draft(statement: Statement, named: range, fill: Callable[[bytes], Steps]) -> Steps:
    """`fill` creates and fills it under another name, so that nobody sees a part of its rows."""
    name = statement.source(named.start, named.stop)
    words = {each.word for each in statement.tokens[: named.start]}
    reply = yield Question(b"EXISTS TABLE " + name)
    if reply.code:
        return reply
    exists, shown = json.loads(reply.text)["result"], name.decode(errors="replace")
    if exists and b"REPLACE" not in words:
        return (
            Reply() if b"IF" in words else failure(TABLE_EXISTS, f"Table {shown} already exists.")
        )
    if not exists and b"CREATE" not in words:
        return failure(UNKNOWN_TABLE, f"Table {shown} does not exist.")
    dot = statement.after(named.start)
    database = statement.source(named.start, dot + 1) if dot < named.stop else b""
    draft = database + NEW_TABLE_PREFIX + secrets.token_hex(6).encode()
    reply = yield from fill(draft)
    if not reply.code:
        swap = b"EXCHANGE TABLES %s AND %s" if exists else b"RENAME TABLE %s TO %s"
        reply = yield Form(swap % (draft, name))
    if not reply.code and not exists:
        return reply
    dropped = yield Form(b"DROP TABLE IF EXISTS " + draft)
    if reply.code == TABLE_EXISTS and b"IF" in words:  # another client was faster
        return dropped
    return reply if reply.code else dropped


def empty_database(statement: Statement, first: int) -> Steps:
    """TRUNCATE DATABASE drops the tables, and TRUNCATE ALL TABLES only their rows."""
    may_lack = statement.has_words(first, b"IF", b"EXISTS")
    first += 2 * may_lack
    end, drops = statement.after(first), statement.has_words(1, b"DATABASE")
    rest = [each.word for each in statement.tokens[end:]]
    has_pattern = not drops and rest[-2:] in ([b"LIKE", b""], [b"ILIKE", b""]) and len(rest) <= 3
    if end > len(statement.tokens) or (rest not in ([], [b"SYNC"]) and not has_pattern):
        return failure(REFUSALS[0], "This form of TRUNCATE is not supported. Name each table.")
    name = statement.source(first, end)
    reply = yield Question(b"EXISTS DATABASE " + name)
    if reply.code:
        return reply
    if not json.loads(reply.text)["result"]:
        absent = f"Database {name.decode(errors='replace')} does not exist."
        return Reply() if may_lack else failure(UNKNOWN_DATABASE, absent)
    chosen = b"1" if drops else HAS_ROWS
    if has_pattern:
        chosen += b" AND name " + statement.source(end, len(statement.tokens))
    is_parameter = name.startswith(b"{")
    text = b"{%s:String}" % statement.text_at(first + 1) if is_parameter else quote(unquote(name))
    reply = yield Question(TABLES % (text, chosen))
    if reply.code:
        return reply
    forms = []
    for table, engine in json.loads(reply.text)["tables"]:
        verb = b"DROP DICTIONARY" if engine == "Dictionary" else b"DROP TABLE"
        target = b" IF EXISTS %s.%s" % (name, quote(table.encode(), b"`"))
        unchecked = b" SETTINGS check_table_dependencies = 0"
        forms.append(verb + target + unchecked if drops else b"TRUNCATE TABLE" + target)
    return (yield from run_in_order(list(map(Form, forms[:-1])), forms[-1])) if forms else Reply()
