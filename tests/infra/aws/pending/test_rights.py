"""Whoever deploys may look for what a killed engine was making: by rights that are rows."""

import pytest

from clickhouse_byoc.components.aws.inventory import BY_THE_STACK, Mark
from clickhouse_byoc.infra.aws.pending.candidate import PendingKind
from clickhouse_byoc.infra.aws.pending.kinds import KINDS
from clickhouse_byoc.permissions.aws.operator import OPERATOR_ROWS

OWNERS = frozenset({"iam:GetInstanceProfile", "iam:GetOpenIDConnectProvider", "iam:GetPolicy"})
"""Of kinds that onboarding alone makes, and its owner with it."""


@pytest.mark.parametrize("kind", KINDS.values(), ids=lambda kind: kind.type)
def test_looking_asks_for_no_more_than_the_operator_may(kind: PendingKind) -> None:
    granted = {row.action for row in OPERATOR_ROWS}
    assert set(kind.rights) <= granted | OWNERS
    for right in kind.rights:
        service, action = right.split(":")
        assert action.startswith(("Describe", "Get", "List")), f"{service} is only read"


def test_each_type_is_looked_for_or_can_be_set_again() -> None:
    settings = {each.type for each in BY_THE_STACK if each.mark is Mark.SETTING}
    assert set(KINDS) | settings == {each.type for each in BY_THE_STACK}
    assert not set(KINDS) & settings
