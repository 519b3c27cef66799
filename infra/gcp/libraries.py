"""The libraries for Google Cloud, which only its users install."""

from importlib.util import find_spec

from clickhouse_byoc.common.extras import install_command
from clickhouse_byoc.components.errors import ComponentError


def require_libraries() -> None:
    if find_spec("pulumi_gcp") is None:
        raise ComponentError(
            f"byoc:cloud: gcp needs more libraries. Install them with `{install_command('gcp')}`."
        )
