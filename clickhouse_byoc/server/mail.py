"""Sends e-mail through the server in the settings."""

from __future__ import annotations

import smtplib
import ssl
from datetime import timedelta
from email.message import EmailMessage

from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.server.settings import Mail

TIMEOUT = timedelta(seconds=10)


def send_mail(settings: Mail, *, to: str, subject: str, text: str) -> None:
    """Raises UnreachableError."""
    message = EmailMessage()
    message["From"], message["To"], message["Subject"] = settings.sender, to, subject
    message.set_content(text)
    try:
        with connect(settings) as server:
            if settings.user and settings.password_file:
                password = settings.password_file.read_text(encoding="utf-8").strip()
                server.login(settings.user, password)
            server.send_message(message)
    except (OSError, smtplib.SMTPException) as error:
        raise UnreachableError(
            f"The mail server {settings.host} did not accept the message: {error}"
        ) from error


def connect(settings: Mail) -> smtplib.SMTP:
    timeout_s = TIMEOUT.total_seconds()
    context = ssl.create_default_context()
    if settings.encryption == "tls":
        return smtplib.SMTP_SSL(settings.host, settings.port, timeout=timeout_s, context=context)
    server = smtplib.SMTP(settings.host, settings.port, timeout=timeout_s)
    if settings.encryption == "starttls":
        try:
            server.starttls(context=context)
        except Exception:
            server.close()
            raise
    return server
