"""RAM: shares and invitations of other accounts, by their ARNs."""

from __future__ import annotations

from collections.abc import Iterator

from clickhouse_byoc.local.aws.iam.call_reading import Call
from clickhouse_byoc.local.aws.iam.calls.facts import Facts
from clickhouse_byoc.local.aws.iam.evaluation import Ask

ARN_PARAMETERS = {
    "AcceptResourceShareInvitation": "resourceShareInvitationArn",
    "DisassociateResourceShare": "resourceShareArn",
}
"""Calls, and the parameter that names what each is about."""


def asks(call: Call, facts: Facts) -> Iterator[Ask]:
    action = f"ram:{call.operation}"
    if call.operation in ARN_PARAMETERS:
        yield Ask(action=action, resource=call.params[ARN_PARAMETERS[call.operation]])
    elif call.operation.startswith(("Get", "List")):
        yield Ask(action=action, resource="*")
    else:
        raise LookupError(action)
