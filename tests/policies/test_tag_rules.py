"""The tag rules follow the inventory of AWS resource types."""

from clickhouse_byoc.components.aws.inventory import BY_THE_STACK, INVENTORY, Mark
from clickhouse_byoc.policies.aws_types import BUCKET_V2
from clickhouse_byoc.policies.rules.byoc_tags import RULES

CHECKED = {type_ for rule in RULES for type_ in rule.resource_types}


def test_every_tagged_type_has_a_rule() -> None:
    tagged = {each.type for each in BY_THE_STACK if each.mark in (Mark.TAGS, Mark.TAGS_LATER)}
    assert tagged - CHECKED == set()


def test_every_rule_is_for_a_type_of_the_inventory() -> None:
    assert CHECKED - INVENTORY.keys() == {BUCKET_V2}, "the deprecated name of a bucket"
