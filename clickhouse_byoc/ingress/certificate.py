"""The certificate of the ingress, which arrives and is renewed as files of a mounted Secret."""

from __future__ import annotations

import hashlib
import ssl
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True, kw_only=True)
class Certificate:
    pem: str
    """The certificate chain, then the private key."""

    @property
    def digest(self) -> str:
        return hashlib.sha256(self.pem.encode()).hexdigest()[:16]


def read_certificate(folder: Path) -> Certificate | None:
    try:
        chain, key = ((folder / name).read_text() for name in ("tls.crt", "tls.key"))
    except FileNotFoundError:
        return None
    return Certificate(pem=f"{chain.strip()}\n{key.strip()}\n") if chain and key else None


def expiry(shown: str) -> float | None:
    """Seconds since 1970, from what the proxy prints about a certificate."""
    found = [line.partition(": ")[2] for line in shown.splitlines() if line.startswith("notAfter")]
    return float(ssl.cert_time_to_seconds(found[0])) if found else None
