"""The control plane checks its infrastructures with the operator's policy settings."""

from datetime import date
from pathlib import Path

import pytest
import yaml
from pydantic import ValidationError

from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.policies.catalog import all_rules
from clickhouse_byoc.policies.settings import Level, find_file, load
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.provisioning.infrastructures import change_stack_file, facts_of
from clickhouse_byoc.server.provisioning.policy_settings import write_policies
from clickhouse_byoc.server.provisioning.stack_file import Changes, deep_merge, text_of
from clickhouse_byoc.server.settings import Provisioning
from tests.server.provisioning.infrastructures import STACK_FILE

RULES = {rule.name: rule for rule in all_rules()}
OPERATOR = {"endpoints": {"domain": "clickhouse.example.com", "tlsSecret": "certificate"}}
PUBLIC, TAGS = Changes(public_load_balancer=True), Changes(tags={"team": "web"})
CONSENT = deep_merge(OPERATOR, {"endpoints": {"openToInternet": True}})


def infrastructure(**endpoints) -> Infrastructure:
    own = {"config": {"byoc:endpoints": OPERATOR["endpoints"] | endpoints}}
    document = deep_merge(yaml.safe_load(STACK_FILE), own)
    return Infrastructure(cloud_provider="aws", stack_file=text_of(document))


def test_the_switch_opens_the_whole_internet_only_with_the_operators_consent() -> None:
    with pytest.raises(InvalidRequestError, match="whole internet"):
        change_stack_file(infrastructure(), PUBLIC, OPERATOR)
    listed = deep_merge(OPERATOR, {"endpoints": {"publicSourceRanges": ["11.22.33.0/24"]}})
    for defaults in (listed, CONSENT):
        found = infrastructure()
        change_stack_file(found, PUBLIC, defaults)
        assert facts_of(found.stack_file).has_public_load_balancer


def test_one_that_is_open_already_can_be_closed_deleted_or_get_the_consent() -> None:
    def opened(**more) -> Infrastructure:
        return infrastructure(publicSourceRanges=["0.0.0.0/0"], **more)

    for found in (opened(), opened(openToInternet=True)):
        with pytest.raises(InvalidRequestError, match="whole internet"):
            change_stack_file(found, TAGS, OPERATOR)
    assert change_stack_file(opened(), Changes(public_load_balancer=False), OPERATOR)
    assert change_stack_file(opened(), Changes(deletes_data=True), {})
    assert change_stack_file(opened(), TAGS, CONSENT)


def test_the_operators_settings_add_to_the_defaults(tmp_path: Path) -> None:
    exemption = {"rule": "byoc-bucket-protected", "stack": "*", "resource": "*", "owner": "us"}
    exemption |= {"reason": "Test data.", "until": date(2030, 1, 1)}
    chosen = {"rules": {"aws-kms-rotation": {"level": "advisory"}}, "exemptions": [exemption]}
    write_policies(tmp_path, Provisioning(policies=chosen).policies)
    settings = load(find_file(tmp_path), RULES)
    assert settings.exempt("byoc-bucket-protected", "any", "storage-data", date(2030, 1, 1))
    names = ("aws-kms-rotation", "byoc-private-subnet-size", "byoc-load-balancer-sources")
    levels = [settings.level(RULES[name]) for name in names]
    assert levels == [Level.ADVISORY, Level.ADVISORY, Level.MANDATORY]


def test_wrong_settings_are_refused_at_the_start() -> None:
    with pytest.raises(ValidationError, match=r"rules\.missing: there is no such rule"):
        Provisioning(policies={"rules": {"missing": {"level": "advisory"}}})
