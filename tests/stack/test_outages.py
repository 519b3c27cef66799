"""A few incidents of the fault test. `python -m tests.outages` generates more."""

import pytest

from tests.outages.incident import Incident
from tests.stack.checkout import Checkout


@pytest.mark.parametrize("names", ["statefulsets-deleted+credentials-deleted", "zone-lost"])
def test_the_service_heals_and_loses_no_row_in_silence(stack: Checkout, names: str) -> None:
    outcome = Incident(stack=stack, names=names.split("+"), lasts_s=10).play()
    assert not outcome.problems, outcome
