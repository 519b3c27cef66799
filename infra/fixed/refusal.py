"""The words with which a change is refused."""

from clickhouse_byoc.infra.config.problem import Problem

NEW_STACK_REMEDY = (
    "create a new stack and restore the data from a backup with `byoc backup restore`"
)


def problem(field: str, held: object, wrong: str, right: str) -> Problem:
    text = None if held is None else str(held).lower() if isinstance(held, bool) else str(held)
    return Problem(field=f"byoc:{field}", held=text, wrong=wrong, right=right)
