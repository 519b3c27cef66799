"""The scheduled backups of a warehouse in the configuration."""

from typing import Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.contract.backup_plan import BUCKET, PREFIX, ROLE_PATTERN, BackupPlan
from clickhouse_byoc.contract.limits import PERIOD_HOURS, RETENTION_HOURS
from clickhouse_byoc.contract.schemas.defaults import default_and_limits
from clickhouse_byoc.contract.warehouse_spec import SPEC
from clickhouse_byoc.infra.config.section import Section, pattern_validator, wrong
from clickhouse_byoc.infra.config.server_config import SecretName


def _period(hours: int) -> int:
    if hours not in PERIOD_HOURS:
        raise wrong("is not a valid period", f"Use one of {', '.join(map(str, PERIOD_HOURS))}")
    return hours


def _matching(pattern: str, what: str, example: str) -> AfterValidator:
    return AfterValidator(pattern_validator(pattern, f"is not {what}", f"Use one like {example}"))


StartTime = Annotated[str, _matching("([01][0-9]|2[0-3]):00", "a full hour", '"03:00"')]
BucketName = Annotated[str, _matching(BUCKET["pattern"], "the name of a bucket", "acme-backups")]
Folder = Annotated[str, _matching(PREFIX["pattern"], "a valid folder", "clickhouse/main")]
AccessRole = Annotated[
    str,
    _matching(ROLE_PATTERN, "a valid role", "arn:aws:iam::ACCOUNT:role/ClickHouseAccessRole-NAME"),
]


class BackupBucketConfig(Section):
    name: BucketName = Field(description="Name of the bucket", examples=["acme-backups"])
    path: Folder | None = Field(None, description="Folder for the backups of this warehouse")
    region: str | None = Field(None, description="Its region; that of the deployment if not set")
    role_arn: AccessRole | None = Field(None, description="Role to assume for the bucket")
    role_session_name: str | None = Field(None, description="Session name to use with that role")
    credentials_secret: SecretName | None = Field(
        None, description="Secret with access_key_id and secret_access_key, instead of a role"
    )
    expiry_days: int | None = Field(
        None, ge=1, description="Days after which a rule of yours deletes its objects"
    )


class BackupConfig(Section):
    enabled: bool = Field(BackupPlan.enabled, description="Make scheduled backups")
    period_hours: Annotated[int, AfterValidator(_period)] = Field(
        **default_and_limits(SPEC, "backup.periodHours"),
        description="Hours between backups. With startTime, 48 means every other day",
    )
    start_time: StartTime | None = Field(
        None, description="Make one backup a day at this full hour in UTC, instead of by period"
    )
    keep_days: int = Field(
        BackupPlan.retention_hours // 24,
        ge=RETENTION_HOURS[0] // 24,
        le=RETENTION_HOURS[-1] // 24,
        description="How many days back one can restore",
    )
    bucket: BackupBucketConfig | None = Field(
        None, description="Your own bucket, instead of that of the deployment"
    )
