"""Runs the statements of one call in order, in one server session."""

from __future__ import annotations

import re
import uuid
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from clickhouse_byoc.cli.errors import CliError
from clickhouse_byoc.cli.output import say
from clickhouse_byoc.cli.sql.request import Request, send
from clickhouse_byoc.sql.deduplication import missing_settings
from clickhouse_byoc.sql.forms import StepError
from clickhouse_byoc.sql.recognition import needs_steps
from clickhouse_byoc.sql.refusals import next_form
from clickhouse_byoc.sql.script import Rows, Statement
from clickhouse_byoc.sql.statement import first_word

if TYPE_CHECKING:
    import httpx2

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
    client: httpx2.Client,
    target: Target,
    statements: list[Statement],
    source: RowSource,
    *,
    database: str | None,
    output_format: str | None,
    may_lag: bool = False,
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
            send_replicating(client, target, request, may_lag=may_lag)
            if first_word(statement.text) == b"USE":  # the parameter would override it
                session = replace(session, database=None)
        except CliError as error:
            error.remedy = "\n".join(filter(None, [error.remedy, place(statements, number)]))
            raise
        except BrokenPipeError:
            if number + 1 < len(statements):
                say(f"The output was closed. {place(statements, number)}")
            raise


def send_replicating(
    client: httpx2.Client, target: Target, request: Request, *, may_lag: bool = False
) -> None:
    """Translates a schema statement, whose session stays open for that and expires later. An INSERT
    first waits for the rows that it reads, unless the replica `may_lag`."""
    added = missing_settings(request.statement, request.parameters)
    request = replace(request, parameters={**request.parameters, **added})
    if not needs_steps(request.statement):
        send(client, target, request)
        return
    from clickhouse_byoc.operations.sql.steps import StepSender

    still_open = {key: value for key, value in request.parameters.items() if key != "close_session"}
    sender = StepSender(client=client, target=target, parameters=still_open, may_lag=may_lag)
    try:
        form = sender.prepare(request.statement)
    except StepError as error:
        raise CliError(error.reply.text) from None
    while form:
        parameters = sender.parameters_for(form)
        try:
            send(
                client, sender.target, replace(request, statement=form.text, parameters=parameters)
            )
            return
        except CliError as error:
            code = re.match(r"Code: (\d+)", error.problem)
            form = next_form(form, code[1]) if code else None
            if form is None:
                raise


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
