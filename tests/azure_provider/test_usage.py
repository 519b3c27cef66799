"""The control plane reads usage records with the environment that it is given."""

from pathlib import Path

import pytest

from clickhouse_byoc.clouds.azure.rest import AzureCallError
from clickhouse_byoc.infra.accounts import bucket_documents_of
from tests.local.azure.storage import OWNER, storage

BUCKET = "operator.usage"


def test_the_records_below_a_prefix_are_read(tmp_path: Path) -> None:
    def read(client: str) -> list[object]:
        environment = there.pod_environment(client) | {"ARM_USE_CLI": "false"}
        return list(bucket_documents_of("azure").document_reader(BUCKET, "", environment)("acme/"))

    with storage(tmp_path) as there, there.http() as http:
        there.gate.create(BUCKET)
        for hour, key in enumerate(("acme/0.json", "acme/day 2/1.json", "other/2.json")):
            kind = {"x-ms-blob-type": "BlockBlob"}
            http.put(f"/operator/usage/{key}", json={"hour": hour}, headers=kind).raise_for_status()
        assert read(OWNER) == [{"hour": 0}, {"hour": 1}]
        with pytest.raises(AzureCallError, match="403"):
            read("stranger")
