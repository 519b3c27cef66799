"""The words with which a change is refused."""

from collections.abc import Iterator

from clickhouse_byoc.infra.config.problem import Problem

NEW_STACK_REMEDY = (
    "create a new stack and restore the data from a backup with `byoc backup restore`"
)


def problem(field: str, held: object, wrong: str, right: str) -> Problem:
    text = None if held is None else str(held).lower() if isinstance(held, bool) else str(held)
    return Problem(field=f"byoc:{field}", held=text, wrong=wrong, right=right)


def mismatches(*fields: tuple[str, object, object]) -> Iterator[Problem]:
    """Each field is a key, its recorded value or None, and its value in the stack file."""
    for field, held, now in fields:
        if held is not None and held != now:
            wrong = f"does not match the existing deployment, {held}"
            yield problem(field, now, wrong, f"Use {held}, or {NEW_STACK_REMEDY}")
