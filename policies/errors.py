"""Errors of the policy pack."""


class PolicyError(Exception):
    """The message states the problem and how to fix it."""


class SettingsError(PolicyError):
    """policies/config.json is not valid."""
