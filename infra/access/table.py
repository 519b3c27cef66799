"""The operator's permissions as lines of text."""

from collections.abc import Iterator

from clickhouse_byoc.infra.access.values import OperatorAccess, Permission
from clickhouse_byoc.permissions.phases import Phase

LETTERS = {Phase.PROVISION: "P", Phase.OPERATE: "O", Phase.DEPROVISION: "D"}


def lines(access: OperatorAccess) -> Iterator[str]:
    for role in access.roles:
        yield f"{role.name}: {role.description}"
    yield ""
    yield "P provision, O operate, D deprovision"
    by_component: dict[str, list[Permission]] = {}
    for each in access.permissions:
        by_component.setdefault(each.component, []).append(each)
    for component, own in sorted(by_component.items()):
        yield f"\n{component}"
        for each in sorted(own, key=lambda each: (each.action, each.resource)):
            phases = "".join(LETTERS[p] if p in each.phases else "-" for p in Phase)
            when = f" when {'; '.join(each.conditions)}" if each.conditions else ""
            because = f" because: {each.reason}" if each.reason else ""
            yield f"  {phases} {each.action} on {each.resource}{when}{because}"
