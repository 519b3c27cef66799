"""Image tags in ECR are immutable."""

from clickhouse_byoc.policies.frameworks import SUPPLY_CHAIN
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="aws-ecr-immutable",
    severity=Severity.MEDIUM,
    summary="Image tags in ECR are immutable.",
    remedy='Set image_tag_mutability="IMMUTABLE".',
    resource_types=("aws:ecr/repository:Repository",),
    frameworks=(*SUPPLY_CHAIN,),
    check=one_of(
        "imageTagMutability",
        ("IMMUTABLE",),
        "Image tags can be overwritten: the tag mutability is {value}.",
        default="MUTABLE",
    ),
)
