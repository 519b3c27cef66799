"""The definition of a check."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.verification.plan import Right, missing_rights
from clickhouse_byoc.operations.verification.results import Verdict, failed, not_checked
from clickhouse_byoc.operations.verification.scratch import Scratch
from clickhouse_byoc.operations.verification.site import Site


@dataclass(frozen=True, kw_only=True)
class Check[Seen]:
    name: str
    observe: Callable[[Scratch], Seen]
    judge: Callable[[Seen], Verdict]
    remedy: str
    """The remedy for an error while observing."""
    needs: tuple[str, ...] = ("start",)
    obstacle: Callable[[Site], str] = lambda site: ""
    """Returns why the check cannot run in a deployment, or "" if it can."""
    rights: tuple[Right, ...] = ()
    """The rights that only this check needs. The other checks run without them."""

    def run(self, scratch: Scratch) -> Verdict:
        try:
            if self.rights and (missing := missing_rights(scratch.cluster, self.rights)):
                return not_checked(f"You lack permissions in the cluster: {'; '.join(missing)}.")
            return self.judge(self.observe(scratch))
        except OperationError as error:
            return failed(" ".join(error.problem.split()), self.remedy)
