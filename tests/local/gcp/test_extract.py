"""extract() of IAM conditions. https://cloud.google.com/iam/docs/conditions-attribute-reference"""

import pytest

from clickhouse_byoc.local.gcp.access.expressions import extract

NAME = "projects/_/buckets/data/objects/lake/backups/b-1"
CASES = {
    "/objects/{warehouse}/": "lake",
    "{start}/objects/": "projects/_/buckets/data",
    "backups/{end}": "b-1",
    "/objects/{warehouse}/replicas/": "",
    "/backups/{suffix_only_before}/lake": "",
    "/folders/{absent}/": "",
}


@pytest.mark.parametrize(("template", "expected"), CASES.items())
def test_extract(template: str, expected: str) -> None:
    assert extract(NAME, template) == expected
