"""The note that names the fields of a source that no column takes."""

from collections.abc import Iterable

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.status import IGNORED_NOTE, MAX_MESSAGE_CHARS
from clickhouse_byoc.warehouses.pipes.fields import Layout


def ignored_note(pipe: Pipe, names: Iterable[str]) -> dict[str, str]:
    taken = {each.name for each in Layout(pipe=pipe).fields}
    ignored = sorted({name for name in names if name and name not in taken})
    text = ", ".join(ignored)
    if len(text) > MAX_MESSAGE_CHARS:
        text = text[: MAX_MESSAGE_CHARS + 2].rpartition(", ")[0]
    return {IGNORED_NOTE: text}


def noted_fields(pipe: Pipe) -> list[str]:
    return pipe.status.notes.get(IGNORED_NOTE, "").split(", ")
