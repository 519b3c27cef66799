"""Words about declared keys that the program and the commands share."""

import re

REAPPLY = "byoc warehouse reapply"
NOT_APPLIED = " is not applied: "
KEY_LINE = re.compile(r"((?:warehouse|service|pipe) [a-z0-9-]+): (.+ -> .+)")
"""Matches the line that the program logs for each key that an update changes."""
