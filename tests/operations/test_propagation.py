"""A failed update is repeated only for a permission that may still arrive."""

from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.operations.deployments.propagation import PROPAGATION_TIMEOUT, is_propagating

NOW = datetime(2026, 12, 1, 12, tzinfo=UTC)
JUST, NONE = timedelta(seconds=5), timedelta()
KEY = "googleapi: Error 403: Permission denied on Cloud KMS key. Please ensure that your Cloud"
AGENT = "Service account service-1@gs-project-accounts.iam.gserviceaccount.com does not exist."
ROLE = "InvalidParameterException: roleArn, arn:aws:iam::111111111111:role/a, does not exist"
QUOTA = "Quota 'CPUS_ALL_REGIONS' exceeded."
CASES = {
    "a new grant on a key": ([KEY], JUST, NONE, True),
    "a new service agent": ([AGENT, KEY], JUST, NONE, True),
    "a new role": ([ROLE], JUST, NONE, True),
    "another failure": ([QUOTA], JUST, NONE, False),
    "another failure beside it": ([KEY, QUOTA], JUST, NONE, False),
    "no error of the engine": ([], JUST, NONE, False),
    "a permission that the operator lacks": (["AccessDenied: s3:CreateBucket"], JUST, NONE, False),
    "nearly too long after the grant": ([KEY], PROPAGATION_TIMEOUT - JUST, NONE, True),
    "too long after the grant": ([KEY], PROPAGATION_TIMEOUT, NONE, False),
    "every attempt changes something": ([KEY], JUST, PROPAGATION_TIMEOUT, False),
}


@pytest.mark.parametrize(("errors", "age", "failing", "waits"), CASES.values(), ids=CASES.keys())
def test_waiting(errors: list[str], age: timedelta, failing: timedelta, waits: bool) -> None:
    resources = [
        {"type": "gcp:kms/cryptoKey:CryptoKey", "modified": f"{NOW - age:%FT%T}.123456789Z"},
        {"type": "pulumi:pulumi:Stack", "modified": f"{NOW:%FT%T}Z"},
    ]
    early = timedelta(milliseconds=124)
    assert is_propagating(errors, resources, first_failure=NOW - failing, now=NOW + early) is waits
