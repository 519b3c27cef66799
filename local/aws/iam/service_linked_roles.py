"""Creates a service-linked role on the first call in an account that needs it."""

from __future__ import annotations

from collections.abc import Iterable

from moto.iam.models import iam_backends

from clickhouse_byoc.local.aws.iam.call_reading import Call
from clickhouse_byoc.local.aws.iam.callers import PARTITION
from clickhouse_byoc.local.aws.iam.evaluation import Ask

MAKE = "iam:CreateServiceLinkedRole"


def make_service_linked_roles(call: Call, asks: Iterable[Ask]) -> None:
    """Creates the roles that a call needs implicitly; moto handles explicit requests for one."""
    if call.operation == MAKE.partition(":")[2]:
        return
    for ask in asks:
        if ask.action == MAKE:
            service = str(ask.context["iam:AWSServiceName"])
            iam_backends[call.account][PARTITION].create_service_linked_role(service, "", "")
