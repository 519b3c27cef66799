"""The suite `exhaustive` changes every key on a deployed state, so each key needs another value."""

import pytest

from tests.infra.fixed import aws_cases, azure_cases, gcp_cases
from tests.infra.fixed.changes import keys_of, valid_changes


@pytest.mark.parametrize("cloud", [aws_cases, gcp_cases, azure_cases], ids=["aws", "gcp", "azure"])
def test_every_key_has_another_value(cloud) -> None:
    documents = cloud.CASES.deployed.values()
    tried = {change.key for each in documents for change, _ in valid_changes(each, cloud.CASES)}
    missing = sorted(set(keys_of(cloud.CASES.model)) - tried)
    assert missing == [], f"give each a valid other value in {cloud.__name__} or in shared_cases"
