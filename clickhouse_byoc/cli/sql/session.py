"""Runs the statements of one call in order, in one server session."""

from __future__ import annotations

import re
import uuid
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.output import say
from clickhouse_byoc.cli.sql.request import Request, send
from clickhouse_byoc.operations.sql.steps import WHOLE_ANSWER, reply_of
from clickhouse_byoc.sql.refusals import SCHEMA_VERBS, Form, next_form
from clickhouse_byoc.sql.script import Rows, Statement
from clickhouse_byoc.sql.statement import first_word
from clickhouse_byoc.sql.steps import REFUSALS, Reply, Steps, first_form, run_steps, steps_for
from clickhouse_byoc.sql.typed_text import new_mark

if TYPE_CHECKING:
    import httpx

    from clickhouse_byoc.cli.sql.input import RowSource
    from clickhouse_byoc.operations.sql.target import Target

SESSION_TIMEOUT_S = 3600
"""The server's maximum, since a user may page through a result before the next statement."""


@dataclass(frozen=True, kw_only=True)
class Session:
    """USE, SET and temporary tables apply to the statements that follow."""

    database: str | None
    statements: int
    id: str = field(default_factory=lambda: str(uuid.uuid4()))

    def parameters(self, number: int) -> dict[str, str]:
        """A session does not keep the database of a request. Later requests require the session
        to exist, so that another replica does not start a new one."""
        chosen = {} if self.database is None else {"database": self.database}
        if self.statements == 1:
            return chosen
        named = {"session_id": self.id, "session_timeout": str(SESSION_TIMEOUT_S)}
        if number == 0:
            return named | chosen
        last = {"close_session": "1"} if number == self.statements - 1 else {}
        return named | chosen | {"session_check": "1"} | last


def send_all(
    client: httpx.Client,
    target: Target,
    statements: list[Statement],
    source: RowSource,
    *,
    database: str | None,
    output_format: str | None,
) -> None:
    """Stops at the first statement that fails."""
    session = Session(database=database, statements=len(statements))
    for number, statement in enumerate(statements):
        try:
            request = Request(
                statement=statement.text,
                parameters=session.parameters(number),
                format=output_format,
                rows=source.rows_for(statement),
                expects_rows=statement.rows is not Rows.NONE,
            )
            send_replicating(client, target, request)
            if first_word(statement.text) == b"USE":  # the parameter would override it
                session = replace(session, database=None)
        except CliError as error:
            error.remedy = "\n".join(filter(None, [error.remedy, place(statements, number)]))
            raise
        except BrokenPipeError:
            if number + 1 < len(statements):
                say(f"The output was closed. {place(statements, number)}")
            raise


def send_replicating(client: httpx.Client, target: Target, request: Request) -> None:
    """Sends a schema statement again, in another form, if a Replicated database refuses it. Its
    session stays open for that, and expires later."""
    if first_word(request.statement) not in SCHEMA_VERBS:
        send(client, target, request)
        return
    from clickhouse_byoc.operations.sql.reading import connection_errors

    target = replace(target, mark=new_mark())
    still_open = {key: value for key, value in request.parameters.items() if key != "close_session"}
    step = partial(send_step, client, target, still_open)
    with connection_errors():
        first = first_form(request.statement, step)
    if not isinstance(first, Form):
        send_steps(first, step)
        return
    form: Form | None = first
    while form:
        parameters = {**still_open, **form.settings}
        try:
            send(client, target, replace(request, statement=form.text, parameters=parameters))
            return
        except CliError as error:
            code = re.match(r"Code: (\d+)", error.problem)
            if code and code[1] in REFUSALS and (steps := steps_for(form.text)):
                send_steps(steps, step)
                return
            form = next_form(form, code[1]) if code else None
            if form is None:
                raise


def send_step(
    client: httpx.Client, target: Target, parameters: Mapping[str, str], form: Form
) -> Reply:
    chosen = {**parameters, **form.settings, **WHOLE_ANSWER}
    return reply_of(
        client.post(target.base, params=chosen, headers=target.headers(), content=form.sent)
    )


def send_steps(steps: Steps, step: Callable[[Form], Reply]) -> None:
    from clickhouse_byoc.operations.sql.reading import connection_errors

    with connection_errors():
        reply = run_steps(steps, step)
    if reply.code:
        raise CliError(reply.text)


def place(statements: list[Statement], number: int) -> str:
    """Names the statement that ended the call, and says how many were not run."""
    total = len(statements)
    if total == 1:
        return ""
    stopped = f"Stopped at statement {number + 1} of {total}, on line {statements[number].line}."
    if number + 1 == total:
        return stopped
    rest = total - number - 1
    verb = "statement after it was" if rest == 1 else f"{rest} statements after it were"
    return f"{stopped}\nThe {verb} not run, from line {statements[number + 1].line} on."
