"""Reports an invalid configuration as an operation does."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config.clouds import AnyConfig
from clickhouse_byoc.infra.config.document import load_file
from clickhouse_byoc.infra.config.problem import ConfigError


def load_valid(file: Path) -> AnyConfig:
    """Raises InvalidRequestError with all problems of the file."""
    with explain_errors():
        return load_file(file)


@contextmanager
def explain_errors() -> Iterator[None]:
    try:
        yield
    except ConfigError as error:
        raise InvalidRequestError(str(error)) from None
