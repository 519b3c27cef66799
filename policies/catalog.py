"""All rules: those of every file in rules/."""

import importlib
import pkgutil
from functools import cache
from types import ModuleType

from clickhouse_byoc.policies import rules
from clickhouse_byoc.policies.rule import Rule, StackRule

AnyRule = Rule | StackRule


@cache
def all_rules() -> tuple[AnyRule, ...]:
    """Sorted by name."""
    return rules_of("")


def rules_of(family: str) -> tuple[AnyRule, ...]:
    """The rules in files whose names start with `family`; other files are not loaded."""
    found = (
        rule
        for module in pkgutil.iter_modules(rules.__path__)
        if module.name.startswith(family)
        for rule in rules_in(importlib.import_module(f"{rules.__name__}.{module.name}"))
    )
    return tuple(sorted(found, key=lambda rule: rule.name.replace("-", "_")))


def rules_in(module: ModuleType) -> tuple[AnyRule, ...]:
    """Returns the module's constants that are rules, and its table RULES of similar ones."""
    single = (value for value in vars(module).values() if isinstance(value, AnyRule))
    return (*single, *getattr(module, "RULES", ()))


def rule_named(name: str) -> AnyRule | None:
    return next((rule for rule in all_rules() if rule.name == name), None)
