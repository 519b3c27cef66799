"""Names, descriptions and reasons are one line of text.

They are shown in tables, forms and terminals, where a control character would break the layout or
hide what stands before it.
"""

from __future__ import annotations

import re

CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028\u2029]")
"""Includes Unicode's separators of lines and paragraphs."""
