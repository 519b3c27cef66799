"""The role that a service has once in an account: made by the first call that needs it."""

from __future__ import annotations

from collections.abc import Iterable

from moto.iam.models import iam_backends

from clickhouse_byoc.local.aws.iam.call_reading import Call
from clickhouse_byoc.local.aws.iam.callers import PARTITION
from clickhouse_byoc.local.aws.iam.evaluation import Ask

MAKE = "iam:CreateServiceLinkedRole"


def make_service_linked_roles(call: Call, asks: Iterable[Ask]) -> None:
    """Those that the call needs besides; who asks for one by name gets it from moto."""
    if call.operation == MAKE.partition(":")[2]:
        return
    for ask in asks:
        if ask.action == MAKE:
            service = str(ask.context["iam:AWSServiceName"])
            iam_backends[call.account][PARTITION].create_service_linked_role(service, "", "")
