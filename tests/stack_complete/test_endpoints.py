"""Names from external-dns, and a certificate from cert-manager by DNS-01."""

from __future__ import annotations

import asyncio

import httpx2
import pytest
from lightkube.generic_resource import create_namespaced_resource
from lightkube.types import PatchType

from tests.stack.checkout import Checkout
from tests.stack.clients import HTTPS_PORT, resolved
from tests.stack_complete.certificates import (
    issued,  # noqa: F401 - a fixture
    serial_numbers,
)
from tests.stack_complete.faults import hanging_server
from tests.stack_complete.parts import ADD_ONS, SCRAPE_TOKEN, visitor
from tests.waiting import wait_for

CERTIFICATE = create_namespaced_resource("cert-manager.io", "v1", "Certificate", "certificates")


@pytest.mark.parametrize("host", ["primary", "primary-private", "reports.private"])
def test_both_protocols_answer_by_name_with_verification(stack: Checkout, host: str) -> None:
    caller = visitor(stack, host)
    assert asyncio.run(caller.http("SELECT 40 + 2")) == "42"
    assert asyncio.run(caller.native()) == "pong"


def test_names_resolve_while_the_emulated_aws_hangs(stack: Checkout) -> None:
    """The authority fails the whole order if one DNS query times out."""
    caller = visitor(stack, "primary")
    with hanging_server(stack, "aws"):
        assert resolved(caller.name, stack.instance.internet_address) == caller.address


def test_a_scraper_outside_the_cluster_needs_its_token(stack: Checkout) -> None:
    caller = visitor(stack, "metrics")

    def scrape(token: str) -> httpx2.Response:
        with httpx2.Client(verify=caller.trusted, timeout=60) as client:
            return client.get(
                f"https://{caller.address}:{HTTPS_PORT}/metrics",
                headers={"Authorization": f"Bearer {token}", "Host": caller.name},
                extensions={"sni_hostname": caller.name},
            )

    assert scrape("wrong").status_code == 401
    wait_for(lambda: '"primary"' in scrape(SCRAPE_TOKEN).text, within_s=60, what="metrics")


def test_the_certificate_is_renewed_while_queries_go_on(stack: Checkout) -> None:
    def renew_before(time: str | None) -> None:
        change = {"spec": {"renewBefore": time}}
        kube.patch(CERTIFICATE, "ingress", change, patch_type=PatchType.MERGE, **place)

    def revision() -> int:
        return kube.get(CERTIFICATE, "ingress", **place).status["revision"]

    def is_replaced() -> bool:
        assert asyncio.run(caller.http("SELECT 1")) == "1"
        return not old & serial_numbers(caller)

    kube, place = stack.kube(), {"namespace": "byoc-ingress"}
    caller = visitor(stack, "primary")
    old, first = serial_numbers(caller), revision()
    renew_before("2159h59m40s")  # it is valid for 2160 hours
    wait_for(lambda: revision() > first, within_s=90, what="a renewal")
    renew_before(None)
    wait_for(is_replaced, within_s=90, what="the new certificate on all pods")


def test_iam_allowed_every_call_of_the_add_ons(stack: Checkout) -> None:
    calls = httpx2.get(f"{stack.instance.aws_url}/local/iam/trace", timeout=60).json()
    changes = [call for call in calls if call["operation"] == "ChangeResourceRecordSets"]
    assert all(any(name in call["principal"] for call in changes) for name in ADD_ONS)
    steps = [step for call in calls for step in call["decided"]]
    assert [step for step in steps if not step["verdict"]["allowed"]] == []
