"""Alerts by e-mail."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig

MailAddress = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[^@\s,<>{}]{1,64}@[A-Za-z0-9.-]{1,255}",
            "is not an email address",
            "Use an address such as oncall@example.com",
        )
    ),
]


class AlertEmailConfig(Section):
    to: tuple[MailAddress, ...] = Field(
        min_length=1, description="Recipients", examples=[["oncall@example.com"]]
    )
    sender: MailAddress = Field(
        description="Address of the sender, which the server must accept",
        examples=["alerts@example.com"],
    )
    server: Annotated[
        str,
        AfterValidator(
            pattern_validator(
                r"[A-Za-z0-9.-]+:(465|587)",
                "is not a mail server with TLS",
                "Use its name with port 587 or 465, such as smtp.example.com:587",
            )
        ),
    ] = Field(
        description="Mail server with its port, 587 or 465. It must support TLS",
        examples=["smtp.example.com:587"],
    )
    user: str | None = Field(
        None, min_length=1, description="User at the mail server; needs alertEmailPassword"
    )


def check_alert_email(config: AnyConfig) -> Iterator[Finding]:
    email, password = config.monitoring.alert_email, config.monitoring.alert_email_password
    user = email.user if email is not None else None
    if user is not None and password is None:
        yield Finding(
            ("monitoring", "alertEmailPassword"),
            "is needed, because monitoring.alertEmail.user is set",
            "Set it with pulumi config set --secret --path 'byoc:monitoring.alertEmailPassword'",
            (("monitoring", "alertEmail"),),
        )
    if password is not None and user is None:
        yield Finding(
            ("monitoring", "alertEmailPassword"),
            "has no user",
            "Set monitoring.alertEmail.user as well, or remove the password",
            (("monitoring", "alertEmail"),),
        )
