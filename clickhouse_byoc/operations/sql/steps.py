"""Sends the steps of a statement to one replica, for `byoc sql` and the query endpoint."""

from __future__ import annotations

import time
import uuid
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace

import httpx2

from clickhouse_byoc.operations.sql.target import Target
from clickhouse_byoc.sql.context import Context, carries_to_questions, read_context
from clickhouse_byoc.sql.forms import (
    CANCELLED,
    IN_BACKGROUND,
    QUESTION_TIMEOUT_S,
    VALUE_FORMAT,
    WHOLE_ANSWER,
    Cleanup,
    Copy,
    Form,
    Page,
    Pause,
    Question,
    Remainder,
    Reply,
    Result,
    StepError,
    Steps,
    Wait,
    failure,
    run_steps,
)
from clickhouse_byoc.sql.limits import parse_within_limits
from clickhouse_byoc.sql.recognition import is_insert, without_rows
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE, NETWORK_ERROR, next_form
from clickhouse_byoc.sql.sources import await_copied_rows
from clickhouse_byoc.sql.steps import plan_statement
from clickhouse_byoc.sql.typed_text import (
    check_record,
    helper_id,
    new_mark,
    result_record,
    text_record,
)

Parameters = Mapping[str, str | list[str]]


@dataclass(kw_only=True)
class StepSender:
    client: httpx2.Client
    target: Target
    parameters: Parameters
    """The database, session and settings of the statement."""
    may_lag: bool = False
    """The user has chosen the replica, and wants the rows that it has."""
    is_cancelled: Callable[[], bool] = lambda: False
    context: Context | None = None

    def prepare(self, text: bytes) -> Form | None:
        """Returns what is left to send, or None if the statement has run. Raises StepError."""
        self.context = context = self.run(read_context())
        typed = parse_within_limits(without_rows(text) or text, context.max_query_size)
        context = replace(context.with_settings_of(typed), may_lag=self.may_lag)
        if is_insert(text):
            self.run(await_copied_rows(typed, context))
            return Form(text)
        self.target = replace(self.target, mark=new_mark())
        try:
            check_record(self.send(text_record(text)))
            plan = self.run(plan_statement(typed, context))
            return plan if isinstance(plan, Form) else self.run(plan)
        except StepError as error:
            self.post(result_record(error.reply.code))
            raise

    def run(self, steps: Steps[Result]) -> Result:
        return run_steps(steps, self.send)

    def send(self, form: Form) -> Reply:
        if self.is_cancelled() and not isinstance(form, Remainder):
            return CANCELLED
        if isinstance(form, Pause):
            time.sleep(float(form.text))
            return Reply()
        reply = self.post(form)
        following = next_form(form, reply.code)
        return reply if following is None else self.send(following)

    def post(self, form: Form) -> Reply:
        """A lost connection and Ctrl-C become replies, so that the steps can clean up."""
        parameters = {"query_id": str(uuid.uuid4()), **self.parameters_for(form), **WHOLE_ANSWER}
        parameters.pop(IN_BACKGROUND.decode(), None)
        is_question = isinstance(form, Question)
        headers = self.target.login() | VALUE_FORMAT if is_question else self.target.headers()
        timeout = httpx2.Timeout(10, read=QUESTION_TIMEOUT_S if is_question else None)
        try:
            if isinstance(form, Page):
                url = httpx2.URL(self.target.base).join(form.text.decode())
                return Reply(text=self.client.get(url, timeout=timeout).text)
            answer = self.client.post(
                self.target.base,
                params=parameters,
                headers=headers,
                content=form.text,
                timeout=timeout,
            )
        except httpx2.HTTPError as error:
            return failure(
                NETWORK_ERROR, f"The connection failed: {error or type(error).__name__}."
            ).reply
        except KeyboardInterrupt:
            self.is_cancelled = lambda: True
            self.interrupt(str(parameters["query_id"]))
            is_stopped = isinstance(form, Copy | Question)
            return CANCELLED if is_stopped else CANCELLED.with_note("Its last step may still run.")
        code = answer.headers.get(EXCEPTION_CODE, "" if answer.is_success else NETWORK_ERROR)
        return Reply(code, answer.text.strip())

    def interrupt(self, query_id: str) -> None:
        """Unlike KILL QUERY, this needs no grant."""
        replacing = {"query_id": query_id, "replace_running_query": "1", "log_queries": "0"}
        with suppress(httpx2.HTTPError):  # the next step reports it
            self.client.post(
                self.target.base, params=replacing, headers=self.target.login(), content=b"SELECT 1"
            )

    def parameters_for(self, form: Form) -> Parameters:
        chosen = dict(self.parameters)
        if isinstance(form, Wait | Cleanup):
            chosen = {
                name: each for name, each in chosen.items() if not name.startswith("session_")
            }
        if isinstance(form, Question):
            chosen = {name: each for name, each in chosen.items() if carries_to_questions(name)}
            chosen["query_id"] = helper_id()
        if self.context:
            chosen |= self.context.http_parameters(in_session="session_id" in chosen)
        return {**chosen, **form.settings}


def response_of(reply: Reply) -> httpx2.Response:
    if not reply.code:
        return httpx2.Response(httpx2.codes.OK, stream=httpx2.ByteStream(b""))
    headers, body = {EXCEPTION_CODE: reply.code}, httpx2.ByteStream(reply.text.encode())
    return httpx2.Response(httpx2.codes.BAD_REQUEST, headers=headers, stream=body)
