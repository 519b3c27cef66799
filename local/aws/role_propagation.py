"""The switch: how long EKS does not know a new role.

PUT /local/propagation   {"seconds": 120}
"""

from __future__ import annotations

import json
import re
import time
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import parse_qs

from werkzeug.wrappers import Request, Response

from clickhouse_byoc.local.aws.failures import failure

ROLE = re.compile(r'"(?:roleArn|nodeRole)": *"(arn:[^"]+/([^"/]+))"')


@dataclass(kw_only=True)
class RolePropagation:
    seconds: float = 0
    created_s: dict[str, float] = field(default_factory=dict)

    def refusal(self, environ: dict[str, Any], body: bytes, service: str) -> Response | None:
        text = body.decode(errors="replace")
        if service == "iam" and (asked := parse_qs(text)).get("Action") == ["CreateRole"]:
            self.created_s[asked.get("RoleName", [""])[0]] = time.monotonic()
        named = ROLE.search(text) if service == "eks" else None
        created_s = self.created_s.get(named[2]) if named else None
        if named is None or created_s is None or time.monotonic() - created_s >= self.seconds:
            return None
        reason = f"roleArn, {named[1]}, does not exist"
        return failure(environ, service, 400, "InvalidParameterException", reason)

    def page(self, request: Request) -> Response:
        if request.method == "PUT":
            self.seconds = float(json.loads(request.get_data())["seconds"])
        return Response(json.dumps({"seconds": self.seconds}), content_type="application/json")
