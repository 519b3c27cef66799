"""The storage gateway with the roles of the local Azure."""

from __future__ import annotations

from pathlib import Path

from clickhouse_byoc.local.azure.entra import STORAGE
from clickhouse_byoc.permissions.azure.roles import Role
from tests.local.azure.server import started_local_azure
from tests.local.azure.world import CONTAINER, build, identity_token, principal

BLOBS = "Microsoft.Storage/storageAccounts/blobServices/containers/blobs"
IN_FOLDER = f"!(ActionMatches{{'{BLOBS}/*'}}) OR @Resource[{BLOBS}:path] StringLike 'own/*'"


def test_a_role_with_a_condition_opens_one_folder_of_one_container(tmp_path: Path) -> None:
    with started_local_azure(tmp_path, storage=True) as azure:

        def upload(path: str, token: str) -> int:
            headers = {"x-ms-version": "2024-08-04", "x-ms-blob-type": "BlockBlob"}
            headers["Authorization"] = f"Bearer {token}"
            url = f"{azure.addresses.storage_url}/account/{path}"
            return azure.http.put(url, content=b"rows", headers=headers).status_code

        build(azure)
        azure.put(f"{CONTAINER}2", {})
        role = Role.STORAGE_BLOB_DATA_CONTRIBUTOR
        azure.assign(principal(azure), role, CONTAINER, condition=IN_FOLDER, conditionVersion="2.0")
        token = identity_token(azure, STORAGE)
        paths = ("data/own/a", "data/other/a", "data2/own/a")
        assert [upload(path, token) for path in paths] == [201, 403, 403]
        assert upload("data/own/a", azure.token(STORAGE)) == 403
        assert upload("data/own/a", identity_token(azure)) == 401
