import pytest

from clickhouse_byoc.server.console.field_errors import FieldErrors
from tests.server.console.fake_browser import FakeBrowser

MARKED = "Correct the marked field and try again."
CASES = {
    "its own name": ("replicas: 'x' is not a number.", "'x' is not a number.", MARKED),
    "the name of the API": ("numReplicas: is required", "This field is required.", MARKED),
    "a part of the field": ("numReplicas.0.max: Too many", "Too many.", MARKED),
    "the end of a path": ("source.kafka.copies: Too many", "Too many.", MARKED),
    "a longer name": ("replicasWanted: Too many", "", "replicasWanted: Too many"),
    "two fields": ("name: Long; replicas: Too many; or few", "Too many; or few.", "name: Long"),
    "no field": ("Cannot change replicas: Too many", "", "Cannot change replicas: Too many"),
    "no refusal": ("", "", ""),
}  # fmt: skip


@pytest.mark.parametrize(("refusal", "beside", "on_top"), CASES.values(), ids=CASES)
def test_a_field_takes_its_part_of_a_refusal(refusal: str, beside: str, on_top: str) -> None:
    errors = FieldErrors(refusal)
    assert (errors.take("replicas", ("numReplicas", ".copies")), errors.summary) == (beside, on_top)


def test_only_the_refused_field_is_marked(browser: FakeBrowser) -> None:
    browser.open("/keys")
    form, _ = browser.page.form_with("Create key")
    role = next(each["value"] for each in form.inputs if each["name"] == "roles")
    page = browser.press("Create key", name="x" * 1000, roles=role)
    inputs = page.form_with("Create key")[0].inputs
    assert [each["name"] for each in inputs if "aria-invalid" in each] == ["name"]
    assert MARKED in page.text
