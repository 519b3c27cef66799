"""Refusals, in the form of the service that is asked."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

STATUS = {
    400: "INVALID_ARGUMENT",
    401: "UNAUTHENTICATED",
    403: "PERMISSION_DENIED",
    404: "NOT_FOUND",
    409: "ALREADY_EXISTS",
    412: "FAILED_PRECONDITION",
    501: "UNIMPLEMENTED",
}
REASON = {
    400: "badRequest",
    401: "authError",
    403: "forbidden",
    404: "notFound",
    409: "alreadyExists",
    412: "conditionNotMet",
    501: "notImplemented",
}
WITH_ERRORS = frozenset({"cloudbilling", "compute", "container", "dns", "iam", "storage"})
"""Services whose errors carry a list `errors` with a reason."""
WITHOUT_STATUS = frozenset({"compute", "storage"})


class ApiError(Exception):
    def __init__(
        self,
        code: int,
        message: str,
        *,
        reason: str = "",
        status: str = "",
        details: Sequence[dict[str, Any]] = (),
    ) -> None:
        super().__init__(message)
        self.code = code
        self.message = message
        self.reason = reason or REASON.get(code, "backendError")
        self.status = status or STATUS.get(code, "UNKNOWN")
        self.details = details

    def document(self, service: str) -> dict[str, Any]:
        error: dict[str, Any] = {"code": self.code, "message": self.message}
        if service in WITH_ERRORS:
            entry = {"domain": "global", "message": self.message, "reason": self.reason}
            error["errors"] = [entry]
        if service not in WITHOUT_STATUS:
            error["status"] = self.status
        if self.details:
            error["details"] = list(self.details)
        return {"error": error}


def invalid(message: str, reason: str = "invalid") -> ApiError:
    return ApiError(400, message, reason=reason)


def failed_precondition(message: str) -> ApiError:
    return ApiError(400, message, reason="failedPrecondition", status="FAILED_PRECONDITION")


def aborted_error(message: str) -> ApiError:
    return ApiError(409, message, reason="aborted", status="ABORTED")
