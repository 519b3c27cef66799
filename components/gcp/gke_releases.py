"""Support dates of GKE. docs/decisions/0088-end-of-support.md lists the sources."""

from datetime import date

STANDARD_SUPPORT_ENDS = {
    "1.32": date(2026, 4, 11),
    "1.33": date(2026, 8, 3),
    "1.34": date(2027, 1, 25),
    "1.35": date(2027, 4, 11),
    "1.36": date(2027, 8, 9),
}
"""About 14 months after a version has reached the channel `regular`."""
