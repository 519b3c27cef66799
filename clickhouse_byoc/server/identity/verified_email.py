"""Decides whether an OpenID provider vouches for the email address in its claims."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.server.settings import OpenIdProvider

Claims = Mapping[str, Any]
VERIFICATION_CLAIMS = ("email_verified", "xms_edov")
"""Entra ID has only the second, optional one: the owner of the address's domain is verified."""
TRUE = (True, "true", "1")


def needs_user_info(provider: OpenIdProvider, token: Claims) -> bool:
    """Okta's ID tokens have the address, but only userinfo says whether it is verified."""
    is_complete = "email" in token and any(name in token for name in VERIFICATION_CLAIMS)
    return not is_complete and not provider.shared_tenant


def verified_email(provider: OpenIdProvider, token: Claims, user_info: Claims) -> str | None:
    """Returns the address in lower case. A verification counts only for the address next to it."""
    source = user_info if user_info.get("email") else token
    email = str(source.get("email") or "").lower()
    is_listed = email.partition("@")[2] in provider.trusted_domains and not is_entra_guest(token)
    objections = ("xms_edov",) if is_listed else VERIFICATION_CLAIMS
    verdicts = [each.get(name) for each in (token, user_info) for name in objections]
    if not email or any(each is not None and each not in TRUE for each in verdicts):
        return None
    if provider.shared_tenant:  # any tenant can give its users any address and further claims
        is_verified = source.get("xms_edov") in TRUE
    elif provider.is_google:  # an address that Google does not host may have a new owner
        is_hosted = email.endswith("@gmail.com") or bool(token.get("hd"))
        is_verified = is_hosted and source.get("email_verified") in TRUE
    else:
        is_trusted = is_listed or (provider.trust_email_addresses and not is_entra_guest(token))
        is_verified = is_trusted or any(source.get(name) in TRUE for name in VERIFICATION_CLAIMS)
    return email if is_verified else None


def is_entra_guest(token: Claims) -> bool:
    """The account of a guest belongs to another tenant or provider, which `idp` names."""
    return "tid" in token and "idp" in token and str(token["tid"]) not in str(token["idp"])
