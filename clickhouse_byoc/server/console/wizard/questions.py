"""What the wizard asks for on each cloud. The API knows the rules."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True, kw_only=True)
class Question:
    """`field` is the API's name of the value."""

    field: str
    label: str
    hint: str = ""
    is_list: bool = False


@dataclass(frozen=True, kw_only=True)
class Template:
    """A file for the owner of the account, who creates the access with `tool`."""

    tool: str
    label: str
    file: str


@dataclass(frozen=True, kw_only=True)
class Wizard:
    title: str
    account: Question
    account_pattern: str
    usual: Mapping[str, str]
    """Values that the form begins with."""
    range_hint: str
    own_network: tuple[Question, ...]
    access: str
    """Explains what the account's owner creates."""
    secrets: tuple[Question, ...] = ()
    """A value agreed with the account's owner."""
    templates: tuple[Template, ...]

    @property
    def questions(self) -> tuple[Question, ...]:
        return (self.account, *self.own_network, *self.secrets)
