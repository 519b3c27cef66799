"""Every published operation is built, or listed as missing, and needs the published permissions."""

from tests.server.conformity.document import OUT_OF_SCOPE, PUBLISHED, built
from tests.server.conformity.missing import MISSING
from tests.server.conftest import Api

CHECKED_LATER = {
    "PATCH /v1/organizations/{}/services/{}/state": "a wake needs less than a stop",
}
"""Operations that check permissions themselves, and why."""


def test_published_operations_are_built_or_listed_as_missing() -> None:
    """Remove an operation from missing.py when it is built."""
    assert set(PUBLISHED) - set(built()) == MISSING


def test_built_operations_need_the_published_permissions() -> None:
    different = {
        name: (sorted(found.permissions), sorted(published))
        for name, found in built().items()
        if name in PUBLISHED and name not in CHECKED_LATER and not found.is_refused
        for published in [{s for each in PUBLISHED[name]["security"] for s in each["basicAuth"]}]
        if found.permissions != published
    }
    assert different == {}


def test_other_products_are_refused_by_name(api: Api) -> None:
    organization = str(api.founded.organization_id)
    for name in sorted(OUT_OF_SCOPE):
        method, path = name.split()
        url = path.replace("{}", organization, 1).replace("{}", "x")
        answer = api.client.request(method, url)
        assert answer.status_code == 403, name
        assert answer.json()["error"].endswith(" is not available in this organization"), name
