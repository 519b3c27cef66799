"""Files in the emulated bucket of a lab."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from tests.ingestion.pipes.lab import Lab

KEYS = {"access_key_id": "AKIAPIPESEXAMPLE", "secret_access_key": "bucket/sesame+4711"}


@dataclass(kw_only=True)
class Folder:
    lab: Lab
    name: str
    rows: int = 0
    """In good files. Their ids count from 0."""

    def source(self, **more: Any) -> dict[str, Any]:
        warehouse = self.lab.warehouse
        url = f"{warehouse.s3.meta.endpoint_url}/{warehouse.deployment.data_bucket}/{self.name}/*"
        return {
            "bucket": {"url": url, "format": "JSONEachRow", "authentication": "IAM_USER"} | more
        }

    def add(self, *files: str, rows: int = 10) -> None:
        for file in files:
            ids = range(self.rows, self.rows + rows)
            self.put(file, "".join(f'{{"id": {each}, "text": "row {each}"}}\n' for each in ids))
            self.rows += rows

    def put(self, file: str, content: str | bytes) -> None:
        warehouse = self.lab.warehouse
        bucket = warehouse.deployment.data_bucket
        warehouse.s3.put_object(Bucket=bucket, Key=f"{self.name}/{file}", Body=content)
