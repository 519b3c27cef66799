"""`python -m control.telemetry.health`: exits with 0 if the program in this container is
healthy."""

import os
import sys
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException

PORT = 8080
TIMEOUT_S = 5


def main() -> int:
    address = os.environ.get("POD_IP") or "127.0.0.1"
    connection = HTTPConnection(address, PORT, timeout=TIMEOUT_S)
    try:
        connection.request("GET", "/healthz")
        answer = connection.getresponse()
        said = answer.read().decode(errors="replace")
    except (OSError, HTTPException) as error:
        said, healthy = f"http://{address}:{PORT}/healthz: {error}", False
    else:
        healthy = answer.status == HTTPStatus.OK
    sys.stdout.write(f"{said}\n")
    return 0 if healthy else 1


if __name__ == "__main__":
    sys.exit(main())
