"""`python -m control.clouds.gcp.identity_check`: wait until the metadata server knows this pod.

GKE's metadata server does not answer during the first seconds of a pod, and a server that gets no
token does not start.
"""

import http.client
import os
import sys
import time
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

TOKEN = "http://{host}/computeMetadata/v1/instance/service-accounts/default/token"  # noqa: S105
HOST = "metadata.google.internal"
PATIENCE_S, PAUSE_S, ANSWERS_WITHIN_S = 120.0, 0.5, 5.0
DIRECTLY = build_opener(ProxyHandler({}))


def main(patience_s: float = PATIENCE_S) -> int:
    host = os.environ.get("GCE_METADATA_HOST", HOST)
    ends_at = time.monotonic() + patience_s
    while problem := problem_of(host):
        if time.monotonic() >= ends_at:
            sys.stderr.write(f"IdentityUnavailable: no token from {host}: {problem}\n")
            return 1
        time.sleep(PAUSE_S)
    return 0


def problem_of(host: str) -> str:
    """Returns why there is no token; empty if there is one. The token itself is not read."""
    request = Request(TOKEN.format(host=host), headers={"Metadata-Flavor": "Google"})  # noqa: S310
    try:
        with DIRECTLY.open(request, timeout=ANSWERS_WITHIN_S):
            return ""
    except HTTPError as error:
        return f"{error.code} {error.read(500).decode(errors='replace').strip()}"
    except (OSError, http.client.HTTPException) as error:
        return str(error) or type(error).__name__


if __name__ == "__main__":
    sys.exit(main())
