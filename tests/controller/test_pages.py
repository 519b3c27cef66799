"""Long lists from a genuine API server."""

import pytest

from clickhouse_byoc.controller.kubernetes import client

pytestmark = pytest.mark.cluster


def test_a_stream_reads_all_objects_page_by_page(kube, monkeypatch):
    names = {f"page-{number}" for number in range(5)}
    for name in names:
        kube.create(
            {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "metadata": {"name": name, "namespace": "default"},
            }
        )
    monkeypatch.setattr(client, "PAGE_SIZE", 2)
    assert {each["metadata"]["name"] for each in kube.stream("ConfigMap", "default")} >= names
