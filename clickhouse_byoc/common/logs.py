"""Logs on stderr, as one JSON object per line with secrets removed."""

import logging
import sys
from collections.abc import MutableMapping
from typing import Any

import structlog

from clickhouse_byoc.common.redaction import HIDDEN, SECRET_FIELD, redacted

Event = MutableMapping[str, Any]


def redact_event(_logger: Any, _method: str, event: Event) -> Event:
    for name, value in list(event.items()):
        event[name] = HIDDEN if SECRET_FIELD.search(name) else redacted(value)
    return event


def configure_logs(*, level: str = "INFO") -> None:
    shared: list[structlog.types.Processor] = [
        structlog.contextvars.merge_contextvars,
        structlog.stdlib.add_log_level,
        structlog.stdlib.add_logger_name,
        structlog.processors.TimeStamper(fmt="iso", utc=True),
        structlog.processors.format_exc_info,
        redact_event,
    ]
    structlog.configure(
        processors=[*shared, structlog.stdlib.ProcessorFormatter.wrap_for_formatter],
        logger_factory=structlog.stdlib.LoggerFactory(),
        wrapper_class=structlog.stdlib.BoundLogger,
        cache_logger_on_first_use=True,
    )
    handler = logging.StreamHandler(sys.stderr)
    handler.setFormatter(
        structlog.stdlib.ProcessorFormatter(
            foreign_pre_chain=shared,
            processors=[
                structlog.stdlib.ProcessorFormatter.remove_processors_meta,
                structlog.processors.JSONRenderer(),
            ],
        )
    )
    root = logging.getLogger()
    root.handlers = [handler]
    root.setLevel(level)
    for name in ("httpx2", "httpcore2", "asyncio", "botocore", "google", "urllib3", "alembic"):
        logging.getLogger(name).setLevel(logging.WARNING)
