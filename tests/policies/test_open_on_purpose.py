"""The manual's steps open a database to the internet, on every cloud."""

import json
import re
from pathlib import Path

import pytest

from tests.policies.changes.project import CLOUDS, new_settings, refusals

PAGE = Path(__file__).parents[2] / "docs" / "network.md"
OPENED = {"endpoints.publicSourceRanges": ["0.0.0.0/0"], "endpoints.openToInternet": True}


@pytest.mark.parametrize("cloud", CLOUDS)
def test_the_exemptions_of_the_manual_are_enough(cloud: str) -> None:
    section = PAGE.read_text().partition("### Open to the internet")[2]
    exemptions = json.loads(f"[{re.search(r'```json(.*?)```', section, re.DOTALL)[1]}]")
    assert refusals(cloud, OPENED, new_settings(exemptions=exemptions)) == set()
