"""Turns failed requests to an API server into errors with a remedy."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import filterfalse
from typing import Any

import httpx2

from clickhouse_byoc.errors import (
    ChangedMeanwhileError,
    ForbiddenError,
    InvalidRequestError,
    KubeconfigError,
    MissingPermissionError,
    NotFoundError,
    OperationError,
    UnreachableError,
)

NO_FIELD = "<nil>"
UNAUTHORIZED, FORBIDDEN, NOT_FOUND, CONFLICT, INVALID = 401, 403, 404, 409, 422
POLICY_DENIAL = "denied request: "
NOISE = re.compile("some validation rules were not checked|RFC 1123")
"""Matches causes that always come with a clearer one."""
FRAMING = re.compile(rf'^(Invalid value: ("(object|array|string|integer)": )?|.* {POLICY_DENIAL})')


@dataclass(frozen=True, kw_only=True)
class Remedies:
    """The advice that depends on how the caller has found the cluster."""

    unreachable: str
    unauthorized: str
    forbidden: str


ADMIN_KEYS = (
    "An administrator grants access to the cluster in the stack file: byoc:cluster.adminRoleArns on"
    " AWS, byoc:access.admins on Google Cloud and Azure. See docs/company-accounts.md#colleagues."
)
OF_DEPLOYMENT = Remedies(
    unreachable="Check the network path to the cluster. For the local cloud, use"
    " `byoc local status`.",
    unauthorized="The cluster does not recognize your identity. Check your credentials."
    f" {ADMIN_KEYS}",
    forbidden=f"Your role lacks this permission. {ADMIN_KEYS}",
)


@contextmanager
def translate_errors(doing: str, remedies: Remedies = OF_DEPLOYMENT) -> Iterator[None]:
    """Converts API and connection errors to OperationError."""
    try:
        yield
    except httpx2.HTTPStatusError as error:
        status, code = status_of(error), error.response.status_code
        message = message_of(status) or error.response.reason_phrase
        if code == FORBIDDEN and POLICY_DENIAL in status.get("message", ""):
            raise ForbiddenError(f"Cannot {doing}: {message}") from error
        raise refusal(doing, code, message, remedies) from error
    except httpx2.HTTPError as error:
        raise UnreachableError(
            f"Cannot {doing}: the API server does not respond ({error or type(error).__name__}).",
            remedies.unreachable,
        ) from error
    except KubeconfigError as error:
        raise OperationError(f"Cannot {doing}: {error}", "Check the kubeconfig.") from error


def status_of(error: httpx2.HTTPStatusError) -> dict[str, Any]:
    """Returns an empty status if the response is not from the API server but, say, a proxy."""
    try:
        status = error.response.json()
    except ValueError:
        return {}
    return status if isinstance(status, dict) else {}


def message_of(status: dict[str, Any]) -> str:
    """Returns one line per invalid field, if the API server lists them."""
    causes = (status.get("details") or {}).get("causes") or ()
    lines = [plain_cause(each.get("field") or NO_FIELD, each.get("message", "")) for each in causes]
    return "\n  ".join(filterfalse(NOISE.search, lines)) or str(status.get("message", ""))


def plain_cause(field: str, message: str) -> str:
    """Strips the wording that the API server adds around the messages of our own rules."""
    text = FRAMING.sub("", message).replace(f"{field} in body ", "")
    name = "" if field in (NO_FIELD, "spec") else field.removeprefix("spec.")
    return f"{name}: {text}" if name else text


def refusal(doing: str, code: int, message: str, remedies: Remedies) -> OperationError:
    text = f"Cannot {doing}: {message}"
    if code == NOT_FOUND:
        return NotFoundError(text, "Check that the deployment is complete: `byoc status`.")
    if code == INVALID:
        return InvalidRequestError(text)
    if code == CONFLICT:
        return ChangedMeanwhileError(text, "It was changed at the same time. Try again.")
    if code == UNAUTHORIZED:
        return OperationError(text, remedies.unauthorized)
    if code == FORBIDDEN:
        return MissingPermissionError(text, remedies.forbidden)
    return OperationError(text)
