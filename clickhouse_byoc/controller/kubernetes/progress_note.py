"""The annotation in which a replica keeps the progress of its copy."""

import json
from dataclasses import asdict
from datetime import datetime, timedelta

from clickhouse_byoc.scaling.copying import Contents, Measurement, Missing, Progress, Work

MOMENTS = ("started_at", "noted_at", "measured_at")
DURATIONS = ("stopped_for", "silent_for", "behind_for")


def progress_text(progress: Progress) -> str:
    note = asdict(progress)
    note |= {name: note[name].isoformat() for name in MOMENTS}
    note |= {name: note[name].total_seconds() for name in DURATIONS}
    return json.dumps(note, separators=(",", ":"))


def progress_from(text: str) -> Progress | None:
    """Parses the note. Returns None if there is none, or if another release wrote it in another
    form. Measuring then starts again."""
    try:
        note = json.loads(text)
        note |= {name: datetime.fromisoformat(note[name]) for name in MOMENTS}
        note |= {name: timedelta(seconds=note[name]) for name in DURATIONS}
        last = note.pop("last")
        return Progress(
            last=Measurement(
                own=Contents(**last["own"]),
                source=Contents(**last["source"]),
                work=Work(**last["work"]),
            ),
            least=Missing(**note.pop("least")),
            **note,
        )
    except ValueError, KeyError, TypeError:
        return None
