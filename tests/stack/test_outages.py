"""An incident of the fault test. `python -m tests.outages` generates more."""

from tests.outages.incident import Incident
from tests.stack.checkout import Checkout


def test_the_service_heals_after_its_objects_are_deleted(stack: Checkout) -> None:
    names = ["statefulsets-deleted", "credentials-deleted"]
    outcome = Incident(stack=stack, names=names, lasts_s=10).play()
    assert not outcome.problems, outcome
