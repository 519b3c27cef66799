"""Errors of the API. Each has an HTTP status and the code word that its text begins with."""

from __future__ import annotations

from collections.abc import Mapping
from enum import Enum

from clickhouse_byoc.errors import (
    AlreadyExistsError,
    ForbiddenError,
    InvalidRequestError,
    NotFoundError,
    OperationError,
    UnreachableError,
)
from clickhouse_byoc.operations.existing_objects import UnknownObjectError


class Problem(Enum):
    BAD_REQUEST = 400
    UNAUTHORIZED = 401
    FORBIDDEN = 403
    NOT_FOUND = 404
    CONFLICT = 409
    FAILED_DEPENDENCY = 424
    TOO_MANY_REQUESTS = 429
    INTERNAL = 500


class ApiError(Exception):
    def __init__(
        self, problem: Problem, text: str, headers: Mapping[str, str] | None = None
    ) -> None:
        self.problem = problem
        self.text = text
        self.headers = headers or {}
        super().__init__(f"{problem.name}: {text}")


OPERATION_PROBLEMS: tuple[tuple[type[OperationError], Problem], ...] = (
    (InvalidRequestError, Problem.BAD_REQUEST),
    (ForbiddenError, Problem.FORBIDDEN),
    (NotFoundError, Problem.NOT_FOUND),
    (AlreadyExistsError, Problem.CONFLICT),
    (UnreachableError, Problem.FAILED_DEPENDENCY),
    (OperationError, Problem.CONFLICT),
)
"""The first matching class is used."""


def to_api_error(error: OperationError) -> ApiError:
    problem = next(each for kind, each in OPERATION_PROBLEMS if isinstance(error, kind))
    remedy = "" if isinstance(error, UnknownObjectError) else error.remedy
    return ApiError(problem, " ".join(filter(None, (error.problem, remedy))))
