"""The vendor's Terraform provider creates, stops, edits and deletes pipes, and plans nothing in
between."""

from __future__ import annotations

import json
import shutil
import subprocess
import threading
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from lightkube import ApiError

from tests.genuine_tools.packages import package
from tests.infra.config.documents import changed
from tests.server.listening import listening
from tests.server.pipes.conftest import Site

BINARY = shutil.which("terraform-provider-clickhouse")
pytestmark = [
    pytest.mark.cluster,
    pytest.mark.skipif(
        BINARY is None,
        reason="Put terraform-provider-clickhouse on PATH: conda-forge has no package of it.",
    ),
]

PROVIDER = "registry.terraform.io/clickhouse/clickhouse"
LOGIN = {"username": "loader", "password": "hunter2"}
COLUMNS = [{"name": "id", "type": "UInt64"}]
DEFINITION = {"engine": {"type": "MergeTree"}, "sorting_key": ["id"]}
PIPES: dict[str, Any] = {
    "orders": {
        "name": "Orders",
        "source": {
            "kafka": {
                "format": "JSONEachRow",
                "brokers": "192.0.2.1:9096, 192.0.2.2:9096",
                "topics": "orders",
                "credentials": LOGIN,
            }
        },
        "destination": {"table": "orders", "columns": COLUMNS, "table_definition": DEFINITION},
        "scaling": {"replicas": 2},
    },
    "files": {
        "name": "Files",
        "source": {
            "object_storage": {
                "url": "https://acme-events.example.com/*.csv",
                "format": "CSVWithNames",
                "is_continuous": True,
                "authentication": "IAM_USER",
                "access_key": {"access_key_id": "ID", "secret_key": "hunter2"},
            }
        },
        "destination": {"table": "files", "columns": COLUMNS, "managed_table": False},
        "settings": {"object_storage_concurrency": 2},
    },
    "shop": {
        "name": "Shop",
        "source": {
            "postgres": {
                "host": "192.0.2.7",
                "database": "shop",
                "ca_certificate": "-----BEGIN CERTIFICATE-----\nbm90IG9uZQ==\n",
                "credentials": LOGIN,
                "settings": {"replication_mode": "cdc"},
                "table_mappings": [
                    {"source_schema_name": "public", "source_table": "a", "target_table": "a"}
                ],
            }
        },
        "destination": {"database": "default"},
    },
}
EDITS = {
    "orders.name": "Sales",
    "orders.source.kafka.credentials": LOGIN | {"password": "rotated"},
    "orders.destination.columns": [*COLUMNS, {"name": "position", "type": "UInt64"}],
    "orders.field_mappings": [{"source_field": "_offset", "destination_field": "position"}],
    "orders.scaling.replicas": 3,
    "files.source.object_storage.access_key.secret_key": "rotated",
    "files.settings": {"object_storage_polling_interval_ms": 5000},
    "shop.source.postgres.table_mappings.0.source_table": "b",
    "shop.source.postgres.table_mappings.0.target_table": "b",
    "shop.source.postgres.credentials": LOGIN | {"password": "rotated"},
}


@dataclass(frozen=True)
class Terraform:
    site: Site
    url: str
    folder: Path

    def apply(self, pipes: dict[str, Any]) -> None:
        """The provider only warns if a pipe does not reach its state."""
        service = {"service_id": self.site.service_id}
        resources = {name: each | service for name, each in pipes.items()}
        document = {
            "terraform": {"required_providers": {"clickhouse": {"source": PROVIDER}}},
            "resource": {"clickhouse_clickpipe": resources},
        }
        (self.folder / "main.tf.json").write_text(json.dumps(document))
        assert "didn't reach" not in self.run("apply", "-auto-approve")
        assert "No changes" in self.run("plan", "-detailed-exitcode")

    def run(self, *arguments: str) -> str:
        """The override takes the place of `init`, which would download the provider."""
        override = f'"{PROVIDER}" = "{Path(BINARY).parent}"'
        settings = self.folder / "tofurc"
        settings.write_text(f"provider_installation {{\n dev_overrides {{\n {override}\n }}\n}}\n")
        founded = self.site.api.founded
        done = subprocess.run(
            [package("opentofu") / "bin/tofu", *arguments, "-no-color"],
            cwd=self.folder,
            env={
                "HOME": str(self.folder),
                "TF_CLI_CONFIG_FILE": str(settings),
                "HTTPS_PROXY": self.url,  # whatever else it might look for ends here
                "CLICKHOUSE_API_URL": f"{self.url}/v1",
                "CLICKHOUSE_ORG_ID": str(founded.organization_id),
                "CLICKHOUSE_CLOUD_API_KEY": founded.key_id,
                "CLICKHOUSE_CLOUD_API_SECRET": founded.key_secret,
            },
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
        )
        assert done.returncode == 0, done.stderr or done.stdout
        return done.stdout


@pytest.fixture
def fake_controller(site: Site) -> Iterator[None]:
    """Reports that each pipe is in the state that was asked for."""
    done = threading.Event()

    def report() -> None:
        while not done.wait(0.2):
            for pipe in site.pipes():
                if not pipe.is_current:
                    with suppress(ApiError):  # it has been deleted
                        site.report(pipe, phase="Stopped" if pipe.stop_wanted else "Running")

    thread = threading.Thread(target=report)
    thread.start()
    yield
    done.set()
    thread.join()


def test_the_life_of_a_pipe_of_each_source(
    site: Site, fake_controller: None, tmp_path: Path
) -> None:
    with listening(site.api) as url:
        terraform = Terraform(site, url, tmp_path)
        terraform.apply(PIPES)
        created = {each.uid for each in site.pipes()}
        assert len(created) == len(PIPES)

        terraform.apply({name: each | {"stopped": True} for name, each in PIPES.items()})
        assert all(each.stop_wanted for each in site.pipes())

        edited = PIPES
        for path, value in EDITS.items():
            edited = changed(path, value, edited)
        terraform.apply(edited)
        files, orders, shop = site.pipes()
        assert {each.uid for each in (files, orders, shop) if not each.stop_wanted} == created
        assert all("rotated" in site.credentials(each).values() for each in (files, orders, shop))
        assert (orders.shown_name, orders.field_mappings) == ("Sales", (("_offset", "position"),))
        assert [each.table for each in shop.source.tables] == ["b"]
        assert files.settings == (("object_storage_polling_interval_ms", 5000),)

        terraform.run("destroy", "-auto-approve")
        assert site.pipes() == []
