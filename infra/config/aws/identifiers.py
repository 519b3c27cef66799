"""Field types for AWS accounts, regions, roles and keys."""

import re
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator, WithJsonSchema

from clickhouse_byoc.infra.config.section import AnyCase, pattern_validator, rewrite_validator

GROUPED_ACCOUNT = re.compile(r"^(\d{4})[- ](\d{4})[- ](\d{4})$")
"""Matches an account ID as the AWS console shows it."""


def _text_of_number(value: Any) -> Any:
    """YAML reads an unquoted account ID as a number, which drops a leading zero."""
    return str(value) if isinstance(value, int) and not isinstance(value, bool) else value


AccountId = Annotated[
    str,
    BeforeValidator(_text_of_number),
    rewrite_validator(lambda text: GROUPED_ACCOUNT.sub(r"\1\2\3", text)),
    AfterValidator(
        pattern_validator(
            r"\d{12}",
            "is not a valid AWS account ID",
            'Use twelve digits in quotes, such as "111111111111"',
        )
    ),
    WithJsonSchema({"type": "string", "pattern": r"^\d{12}$"}),
]

ARN = r"arn:aws[a-z-]*:"

RoleArn = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            ARN + r"iam::\d{12}:role/[\w+=,.@/-]+",
            "is not a valid role ARN",
            "Use an ARN such as arn:aws:iam::111111111111:role/name",
        )
    ),
]

KeyArn = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            ARN + r"kms:[a-z0-9-]+:\d{12}:key/[\w-]+",
            "is not a valid KMS key ARN",
            "Use an ARN such as arn:aws:kms:us-east-1:111111111111:key/"
            "1234abcd-12ab-34cd-56ef-1234567890ab",
        )
    ),
]

Region = Annotated[
    str,
    AnyCase,
    AfterValidator(
        pattern_validator(
            r"[a-z]{2}(-[a-z]+)+-\d", "is not a valid region", "Use a region such as eu-west-1"
        )
    ),
]
