"""Every call passes here. What it needs is written down, and refused to those who are watched:

GET    /local/trace         every call since the start, or since the trace was last deleted
DELETE /local/trace
PUT    /local/enforcement   {"principals": ["serviceAccount:*"], "refuse": true}
GET    /local/enforcement
PUT    /local/propagation   {"seconds": 120}
"""

from __future__ import annotations

from collections import deque
from dataclasses import dataclass
from fnmatch import fnmatchcase

from clickhouse_byoc.local.gcp.access.evaluation import Need, is_allowed
from clickhouse_byoc.local.gcp.access.needs import needs
from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.errors import ApiError
from clickhouse_byoc.local.gcp.store import Store

MAX_TRACED_CALLS = 20_000


@dataclass(frozen=True, kw_only=True)
class TracedCall:
    """`missing` are the permissions that the caller does not have."""

    caller: str
    method: str
    permissions: tuple[tuple[str, str], ...]
    missing: tuple[str, ...]


class Gate:
    def __init__(self, store: Store) -> None:
        self.store = store
        self.trace: deque[TracedCall] = deque(maxlen=MAX_TRACED_CALLS)
        self.principals: tuple[str, ...] = ()
        self.refuse = True
        """If false, the principals' calls are recorded with their missing permissions and
        proceed."""
        self.propagation_s = 0.0
        """How long Google's services do not see a new policy of a key."""

    def check(self, call: Call) -> None:
        wanted = tuple(needs(call))
        watched = any(fnmatchcase(call.caller, pattern) for pattern in self.principals)
        lacking = [n for n in wanted if watched and not is_allowed(self.store, call.caller, n)]
        self.trace.append(
            TracedCall(
                caller=call.caller,
                method=call.method.id,
                permissions=tuple((need.permission, need.resource) for need in wanted),
                missing=tuple(need.permission for need in lacking),
            )
        )
        if lacking and self.refuse:
            raise refusal(call, lacking[0])


def refusal(call: Call, need: Need) -> ApiError:
    path = need.resource.partition("/")[2]
    if call.service == "compute":
        return ApiError(403, f"Required '{need.permission}' permission for '{path}'")
    if call.service == "storage":
        who = call.caller.partition(":")[2]
        return ApiError(
            403,
            f"{who} does not have {need.permission} access to the Google Cloud Storage bucket."
            f" Permission '{need.permission}' denied on resource (or it may not exist).",
        )
    return ApiError(
        403, f"Permission '{need.permission}' denied on resource '{path}' (or it may not exist)."
    )
