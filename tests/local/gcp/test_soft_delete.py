"""What Cloud Storage refuses about soft-deleted objects."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from google.api_core.exceptions import BadRequest, Forbidden, NotFound, PreconditionFailed
from google.cloud.storage import Bucket, Client
from google.oauth2.credentials import Credentials

from tests.local.gcp.stand_ins import StandIns, storage

OWNER = "user:owner@example.com"


@pytest.fixture
def there() -> StandIns:
    made = StandIns()
    made.grant("data", "roles/storage.objectUser", OWNER)
    made.keep_deleted("data", 604800)
    return made


@pytest.fixture
def bucket(there: StandIns, monkeypatch: pytest.MonkeyPatch) -> Iterator[Bucket]:
    """With three deleted objects."""
    with storage(there) as url:
        monkeypatch.setenv("STORAGE_EMULATOR_HOST", url)
        client = Client(project=None, credentials=Credentials(there.new_token(OWNER, 0)))
        made = client.bucket("data")
        for name in ("a", "b", "c"):
            made.blob(name).upload_from_string(name)
            made.delete_blob(name)
        yield made


def test_an_object_is_restored_by_its_generation(bucket: Bucket) -> None:
    a, b, c = bucket.list_blobs(soft_deleted=True, page_size=2)
    with pytest.raises(BadRequest, match="generation"):
        bucket.restore_blob("a")
    with pytest.raises(NotFound):
        bucket.restore_blob("a", generation=b.generation)
    assert bucket.restore_blob("c", generation=c.generation).generation > c.generation
    with pytest.raises(PreconditionFailed):
        bucket.restore_blob("c", generation=c.generation, if_generation_match=0)
    assert (a.name, bucket.blob("c").download_as_bytes()) == ("a", b"c")


def test_restoring_needs_a_permission_and_a_policy(there: StandIns, bucket: Bucket) -> None:
    a, *_ = bucket.list_blobs(soft_deleted=True)
    there.keep_deleted("data", 0)
    with pytest.raises(BadRequest, match="no soft delete policy"):
        bucket.restore_blob("a", generation=a.generation)
    there.grant("data", "roles/storage.objectCreator", OWNER)
    with pytest.raises(Forbidden, match=r"storage\.objects\.restore"):
        bucket.restore_blob("a", generation=a.generation)
