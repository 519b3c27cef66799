"""A body beyond a limit is refused briefly, before anything is sent to the cluster."""

import pytest
from pydantic import ValidationError

from clickhouse_byoc.contract.service_spec import MAX_NETWORKS, MAX_TAGS
from clickhouse_byoc.server.api.bodies import describe_errors
from clickhouse_byoc.server.api.services.bodies import ServiceChange

NETWORK = {"source": "11.0.0.0/24"}


@pytest.mark.parametrize(
    ("body", "words"),
    [
        ({"ipAccessList": {"add": [NETWORK] * 20_000}}, f"at most {MAX_NETWORKS} items"),
        ({"tags": {"remove": [{"key": "a"}] * (MAX_TAGS + 1)}}, f"at most {MAX_TAGS} items"),
        ({"privateEndpointIds": {"add": [1] * 20_000}}, "and 19,990 more"),
        ({"ipAccessList": {"add": [NETWORK | {"description": "a\ud83d"}]}}, "description"),
    ],
)
def test_the_refusal_is_short_and_names_the_cause(body, words):
    with pytest.raises(ValidationError) as refused:
        ServiceChange.model_validate(body)
    text = describe_errors(refused.value.errors())
    assert words in text
    assert len(text.encode()) < 2000
