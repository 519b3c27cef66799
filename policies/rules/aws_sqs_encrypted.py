"""SQS queues are encrypted."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import AT_REST
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check(props: Props) -> Iterator[str]:
    """By default, SQS encrypts messages with its own keys."""
    managed = at(props, "sqsManagedSseEnabled")
    if "kmsMasterKeyId" not in set(props) and managed is not None and not is_on(managed):
        yield "Messages in the queue are not encrypted."


RULE = Rule(
    name="aws-sqs-encrypted",
    severity=Severity.MEDIUM,
    summary="SQS queues are encrypted.",
    remedy="Set kms_master_key_id, or remove sqs_managed_sse_enabled.",
    resource_types=("aws:sqs/queue:Queue",),
    frameworks=(*AT_REST,),
    check=check,
)
