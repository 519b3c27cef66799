"""The types of activities that clients can know of."""

import json
import re
from functools import cache
from pathlib import Path

from tests.server.conformity.reduce_document import REDUCED

PAGE = Path(__file__).parents[3] / "docs" / "services-api.md"


@cache
def activity_types() -> frozenset[str]:
    """Those that ClickHouse publishes, and those that the documentation adds."""
    schemas = json.loads(REDUCED.read_text())["components"]["schemas"]
    section = PAGE.read_text().partition("## Activities")[2].partition("\n## ")[0]
    added = re.findall(r"`([a-z]+(?:_[a-z]+)+)`", section)
    return frozenset((*schemas["Activity"]["properties"]["type"]["enum"], *added))
