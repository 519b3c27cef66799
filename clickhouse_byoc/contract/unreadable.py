"""Objects that this release cannot parse, such as those with a value of a newer release."""

import logging
from collections.abc import Callable, Iterable
from functools import wraps

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.errors import UnreadableObjectError

log = logging.getLogger(__name__)

PARSE_ERRORS = (KeyError, ValueError, TypeError, AttributeError)


def parser[T](parse: Callable[[ReadOnlyDocument], T]) -> Callable[[ReadOnlyDocument], T]:
    """Makes `parse` raise UnreadableObjectError, which names the object and the fault."""

    @wraps(parse)
    def parse_or_explain(document: ReadOnlyDocument) -> T:
        try:
            return parse(document)
        except PARSE_ERRORS as error:
            name = (document.get("metadata") or {}).get("name", "")
            fault = f"{error} is missing or unknown" if isinstance(error, KeyError) else error
            raise UnreadableObjectError(
                f"{document.get('kind', 'Object')} {name!r} cannot be read: {fault}.",
                "Use the release that runs in the deployment, or correct the object with kubectl.",
            ) from error

    return parse_or_explain


def parse_readable[D: ReadOnlyDocument, T](
    parse: Callable[[D], T], documents: Iterable[D]
) -> list[T]:
    """Logs an unreadable object and leaves it out of a listing. A check that protects data must not
    use this, because it would take the object for absent."""
    found = []
    for document in documents:
        try:
            found.append(parse(document))
        except UnreadableObjectError as error:
            log.warning("%s It is left out.", error.problem)
    return found
