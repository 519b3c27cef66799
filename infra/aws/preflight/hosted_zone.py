"""Checks that the hosted zone can hold the records of the endpoints."""

from collections.abc import Iterator

from clickhouse_byoc.infra.aws.clients import ClientOf
from clickhouse_byoc.infra.aws.orphans.dns_records import in_zone
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.preflight.account_check import CheckResult
from clickhouse_byoc.infra.preflight.finding import ok, problem

AREA, SUBJECT = "DNS", "endpoints.hostedZoneId"


def check_hosted_zone(config: AwsStackConfig, client: ClientOf) -> Iterator[CheckResult]:
    """external-dns ignores the zone of a parent domain, and reports no error."""
    zone, domain = config.endpoints.hosted_zone_id, config.endpoints.domain
    if zone is None:
        return
    names = (each["Name"].rstrip(".") for each in in_zone(client, zone) if each["Type"] == "SOA")
    name = next(names, None)
    remedy = f"create a public zone named {domain} in this account, delegate to it, and use its ID"
    if name is None:
        yield problem(AREA, SUBJECT, f"this account has no zone {zone}", remedy)
    elif name != domain:
        found = f"{zone} is the zone of {name}, so no records for {domain} would be created"
        yield problem(AREA, SUBJECT, found, remedy)
    else:
        yield ok(AREA, SUBJECT, f"{zone} is the zone of {domain}")
