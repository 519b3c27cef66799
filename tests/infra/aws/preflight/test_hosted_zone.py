"""The hosted zone must be that of the domain itself."""

import pytest
from moto.route53.models import HostedZoneIdentifier

from clickhouse_byoc.infra.aws.preflight.hosted_zone import check_hosted_zone
from clickhouse_byoc.infra.config import parse
from clickhouse_byoc.infra.preflight.account_check import Outcome
from clickhouse_byoc.local.aws import route53
from tests.infra.aws.preflight.account import client_of
from tests.infra.config.documents import changed

CASES = {
    "db.example.com": (Outcome.OK, "is the zone of db.example.com"),
    "example.com": (Outcome.PROBLEM, "no records for db.example.com would be created"),
    "example.org": (Outcome.PROBLEM, "is the zone of example.org"),
    None: (Outcome.PROBLEM, "this account has no zone ZMISSING"),
}


@pytest.mark.parametrize("name", CASES)
def test_zone(name, monkeypatch):
    monkeypatch.setattr(HostedZoneIdentifier, "generate", route53.generate)
    client, zone = client_of(), "ZMISSING"
    if name:
        made = client("route53").create_hosted_zone(Name=name, CallerReference=name)
        zone = made["HostedZone"]["Id"].rpartition("/")[2]
    endpoints = {"domain": "db.example.com", "hostedZoneId": zone, "certificateEmail": "a@b.org"}
    [result] = check_hosted_zone(parse(changed("endpoints", endpoints)), client)
    outcome, says = CASES[name]
    assert result.outcome is outcome
    assert says in result.found
