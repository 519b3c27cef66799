"""`python -m control.ingress.placeholder`: write a certificate that the proxy can start with.

Clients without a server name, as many of MySQL are, get the default certificate. HAProxy takes that
only from a file, at its start. The updater then replaces it in memory, and until then the port
refuses clients. So nobody sees this one, and it needs neither a secret key nor a signature.
"""

import base64
from pathlib import Path

from clickhouse_byoc.contract.ingress import IngressFiles

INTEGER, BITS, OCTETS, TEXT, TIME, SEQUENCE, SET, CURVE = 2, 3, 4, 12, 23, 0x30, 0x31, 0xA0
"""Tags of DER."""
EC_KEY, P256, ECDSA_SHA256, COMMON_NAME = map(
    bytes.fromhex,
    ("06072a8648ce3d0201", "06082a8648ce3d030107", "06082a8648ce3d040302", "0603550403"),
)
GENERATOR = bytes.fromhex(
    "046b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296"
    "4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5"
)
"""The generator of the curve P-256, which is the public key of the private key 1."""
MAX_SHORT_LENGTH = 127


def write_placeholder(files: IngressFiles) -> None:
    one, signed_with = der(INTEGER, b"\x01"), der(SEQUENCE, ECDSA_SHA256)
    name = der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, der(TEXT, b"placeholder"))))
    never_valid = der(SEQUENCE, der(TIME, b"000101000000Z") * 2)
    public_key = der(SEQUENCE, der(SEQUENCE, EC_KEY, P256), der(BITS, b"\0", GENERATOR))
    content = der(SEQUENCE, one, signed_with, name, never_valid, name, public_key)
    certificate = der(SEQUENCE, content, signed_with, der(BITS, b"\0", der(SEQUENCE, one, one)))
    key = der(SEQUENCE, one, der(OCTETS, (1).to_bytes(32)), der(CURVE, P256))
    Path(files.certificate).write_text(pem("CERTIFICATE", certificate) + pem("EC PRIVATE KEY", key))


def der(tag: int, *parts: bytes) -> bytes:
    """Encodes a value of up to 255 bytes."""
    value = b"".join(parts)
    length = [len(value)] if len(value) <= MAX_SHORT_LENGTH else [0x81, len(value)]
    return bytes([tag, *length]) + value


def pem(label: str, value: bytes) -> str:
    return f"-----BEGIN {label}-----\n{base64.encodebytes(value).decode()}-----END {label}-----\n"


if __name__ == "__main__":
    write_placeholder(IngressFiles())
