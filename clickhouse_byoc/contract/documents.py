"""Objects of an API as parsed JSON."""

from collections.abc import Mapping
from typing import Any

Document = dict[str, Any]
ReadOnlyDocument = Mapping[str, Any]
