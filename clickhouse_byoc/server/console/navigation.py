"""The console's navigation links."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, kw_only=True)
class Link:
    text: str
    path: str
    """Relative to the path of the organization or service."""


MAIN = (
    Link(text="Services", path="/services"),
    Link(text="Infrastructure", path="/infrastructure"),
    Link(text="Access requests", path="/access"),
    Link(text="Usage and cost", path="/usage"),
    Link(text="Activity", path="/activity"),
    Link(text="API keys", path="/keys"),
    Link(text="Members and roles", path="/members"),
)
SERVICE_TABS = (
    Link(text="Overview", path=""),
    Link(text="Health", path="/health"),
    Link(text="Queries", path="/queries"),
    Link(text="Logs", path="/logs"),
    Link(text="SQL", path="/sql"),
    Link(text="Pipes", path="/pipes"),
    Link(text="Scaling", path="/scaling"),
    Link(text="Schedule", path="/schedule"),
    Link(text="Storage", path="/storage"),
    Link(text="Backups", path="/backups"),
    Link(text="Network", path="/network"),
    Link(text="Settings", path="/settings"),
)
