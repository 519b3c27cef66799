"""Who can connect to a service that was made in the console, asked of the genuine proxy."""

import socket
import ssl
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from lightkube import Client

from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.ingress.routes import routed_service
from clickhouse_byoc.operations.cluster import SERVICE, Cluster
from clickhouse_byoc.server.console.allowlist import allowlist_change, allowlist_fields
from tests.ingress.proxy import (
    AUTHORITY,
    DOMAIN,
    Replica,
    free_address,
    read_all,
    running_proxy,
)
from tests.server.console.fake_browser import FakeBrowser

LISTED, OTHER = "127.0.0.9", "127.0.0.10"
"""Not 127.0.0.1: the list that allows nobody has that address."""
NOTE = "Nobody can connect"


def stored(kube_client: Client) -> dict[str, Any]:
    return Cluster(kube_client).get(SERVICE, "shop", NAMESPACE)


@pytest.fixture
def allowed(kube_client: Client, tmp_path: Path) -> Iterator[Callable[[], set[str]]]:
    """The source addresses from which a client reaches a replica of the service."""
    replica = Replica("shop", f"{free_address().rpartition('.')[0]}.253")
    trust = ssl.create_default_context(cadata=AUTHORITY.certificate_pem)
    name = f"shop.{DOMAIN}"

    def reaches(address: str, source: str) -> bool:
        plain = socket.create_connection((address, 8443), 10, source_address=(source, 0))
        with trust.wrap_socket(plain, server_hostname=name) as client:
            client.sendall(f"GET / HTTP/1.1\r\nHost: {name}\r\nConnection: close\r\n\r\n".encode())
            answer = read_all(client)
        assert answer.endswith("http shop") or f"does not contain {source}" in answer, answer
        return answer.endswith("http shop")

    def find() -> set[str]:
        routed = routed_service(stored(kube_client))
        assert routed is not None
        proxy.give(routed, addresses={routed.client_service: replica.address})
        return {source for source in (LISTED, OTHER) if reaches(proxy.address, source)}

    with running_proxy(tmp_path) as proxy:
        proxy.renew(f"*.{DOMAIN}")
        yield find
    replica.close()


def create(browser: FakeBrowser, **typed: str) -> str:
    """Returns the path of the service."""
    browser.open("/services/new")
    page = browser.press("Create service", name="shop", **typed)
    assert browser.response.is_success, page.text
    [path] = [each for each in page.links if "/services/" in each]
    return path


@pytest.mark.cluster
def test_each_choice_allows_what_it_says(
    cluster_browser: FakeBrowser, allowed: Callable[[], set[str]]
) -> None:
    browser = cluster_browser
    service = create(browser)
    assert allowed() == {LISTED, OTHER}
    assert NOTE not in browser.open(service).text

    browser.open(f"{service}/network")
    browser.press("Save", allow="listed", addresses=f"{LISTED}\toffice")
    assert allowed() == {LISTED}

    assert "Enter at least one address" in browser.press("Save", addresses="").text
    assert allowed() == {LISTED}

    browser.press("Save", allow="nobody")
    assert allowed() == set()
    assert NOTE in browser.open(service).text

    browser.open(f"{service}/network")
    browser.press("Save", allow="anywhere")
    assert allowed() == {LISTED, OTHER}


@pytest.mark.cluster
def test_a_restore_without_a_source_has_no_default(cluster_browser: FakeBrowser) -> None:
    without_source = cluster_browser.open("/services/new?backup=any").form_with("Restore")[0]
    assert "allow" not in without_source.values


UNCHANGED = {
    "nobody": [],
    "anywhere": [{"source": "0.0.0.0/0", "description": "Anywhere"}],
    "anywhere and more": [{"source": "0.0.0.0/0"}, {"source": "2001:db8::/32"}],
    "a stored line break": [{"source": "192.0.2.7", "description": "first\nsecond\u2028third"}],
}


@pytest.mark.parametrize("entries", UNCHANGED.values(), ids=UNCHANGED.keys())
def test_saving_an_unchanged_form_changes_nothing(entries: list[dict[str, str]]) -> None:
    assert allowlist_change(entries, allowlist_fields(entries)) is None
