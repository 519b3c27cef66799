"""SQL cannot ask a metadata service for a token. The embedded engine lacks the code that reads
`http_forbid_headers`, so this matches the rules as the server does."""

import re
from dataclasses import replace
from xml.etree import ElementTree

import pytest

from clickhouse_byoc.clouds.cloud import find_cloud
from clickhouse_byoc.warehouses.server.config import server_config
from clickhouse_byoc.warehouses.server.reserved_settings import why_setting_is_reserved
from tests.warehouses.samples import DEPLOYMENT, LAKE, MAIN

HEADERS = {
    "aws": ("X-aws-ec2-metadata-token", "X-aws-ec2-metadata-token-ttl-seconds"),
    "gcp": ("Metadata-Flavor", "X-Google-Metadata-Request"),
    "azure": ("Metadata",),
}


@pytest.mark.parametrize("cloud", HEADERS)
def test_only_the_headers_of_metadata_services_are_forbidden(cloud: str) -> None:
    deployment = replace(DEPLOYMENT, server_cloud=find_cloud(cloud).servers(""))
    config = ElementTree.fromstring(server_config(deployment, LAKE, MAIN, "k3x9q2"))
    (rule,) = config.findall("http_forbid_headers/*")
    assert rule.tag.startswith("header_regexp")
    is_forbidden = re.compile(rule.text or "").fullmatch
    for name in HEADERS[cloud]:
        assert all(map(is_forbidden, (name, name.upper(), f"{name}:x")))
    assert not any(map(is_forbidden, ("Authorization", "x-amz-metadata-directive")))
    assert why_setting_is_reserved(f"http_forbid_headers.{rule.tag}")


@pytest.mark.parametrize("name", ["header", "header_regexp"])
def test_users_can_forbid_more(name: str) -> None:
    assert not why_setting_is_reserved(f"http_forbid_headers.{name}")
