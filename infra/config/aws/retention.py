"""How long logs, metrics and backups are kept."""

from typing import Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.section import Section, wrong

_MONTHS = (30, 60, 90, 120, 150, 180)
_YEARS = (365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653)
LOG_DAYS: tuple[int, ...] = (1, 3, 5, 7, 14, *_MONTHS, *_YEARS)


def _log_days(days: int) -> int:
    if days not in LOG_DAYS:
        nearest = min(LOG_DAYS, key=lambda allowed: abs(allowed - days))
        listed = ", ".join(map(str, LOG_DAYS))
        raise wrong(
            "is not a retention period that CloudWatch offers", f"Use {nearest}, or one of {listed}"
        )
    return days


LogDays = Annotated[int, AfterValidator(_log_days)]


class RetentionConfig(Section):
    control_plane_log_days: LogDays = Field(
        90, description="Retention of Kubernetes control plane logs, in days"
    )
    flow_log_days: LogDays = Field(30, description="Retention of flow logs, in days")
    metrics_days: int = Field(
        395, ge=7, le=3650, description="Retention of metrics in the monitoring bucket, in days"
    )
    backup_days: int | None = Field(
        None,
        ge=1,
        le=3650,
        description="Days after which the bucket deletes every backup, even the last one of a"
        " stopped or deleted primary. If not set, only the warehouse's retention deletes backups",
    )
    access_log_days: int = Field(
        90, ge=1, le=3650, description="Retention of the buckets' access logs, in days"
    )
    noncurrent_days: int = Field(
        7, ge=1, le=365, description="Retention of overwritten and deleted objects, in days"
    )
    incomplete_upload_days: int = Field(
        7, ge=1, le=90, description="Days after which incomplete uploads are deleted"
    )
