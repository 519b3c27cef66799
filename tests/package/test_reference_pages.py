"""Reference pages say what the code says."""

from __future__ import annotations

import re

import pytest

from clickhouse_byoc.components.kubernetes.monitoring.alerts import ALERTS
from tests.package.reference_pages import COMMAND, DOCS, PARTS, page


@pytest.mark.parametrize("name", PARTS)
def test_generated_parts_of_the_page_are_current(name: str) -> None:
    text = (DOCS / name).read_text()
    assert page(name, text) == text, f"docs/{name} is out of date: run `{COMMAND}`"


def test_each_alert_has_a_section() -> None:
    """Written by hand, in the order of the alerts: what it means, and what to do."""
    sections = re.findall(r"^### (.+)$", (DOCS / "alerts.md").read_text(), re.MULTILINE)
    assert sections == [alert.name for alert in ALERTS]
