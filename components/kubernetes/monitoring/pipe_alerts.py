"""Alerts about pipes."""

from datetime import timedelta

from clickhouse_byoc.components.kubernetes.monitoring.rules import Alert, Severity

MINUTE = timedelta(minutes=1)
SHOW = "Run `byoc pipe show {{ $labels.pipe }}`"

PIPE_ALERTS = (
    Alert(
        name="PipeFailed",
        expression='max by (service, pipe) (byoc_pipe_phase{phase="Failed"})',
        lasting=0 * MINUTE,
        severity=Severity.CRITICAL,
        summary="Pipe {{ $labels.pipe }} has failed, and loads nothing until it is started.",
        remedy=f"{SHOW}, remove the cause, and start it.",
    ),
    Alert(
        name="PipeNotLoading",
        expression='max by (service, pipe) (byoc_pipe_phase{phase=~"Degraded|Provisioning"})',
        lasting=15 * MINUTE,
        severity=Severity.WARNING,
        summary="Pipe {{ $labels.pipe }} has not been able to load rows for 15 minutes.",
        remedy=f"{SHOW} for the reason.",
    ),
    Alert(
        name="PipeBehind",
        expression="max by (service, pipe) (byoc_pipe_lag_seconds) > 1800"
        " or max by (service, pipe) (byoc_pipe_lag_messages)"
        " > 30 * max by (service, pipe) (byoc_pipe_rows_per_minute) + 1000",
        lasting=15 * MINUTE,
        severity=Severity.WARNING,
        summary="Pipe {{ $labels.pipe }} is more than 30 minutes behind its source.",
        remedy="Add replicas or memory to {{ $labels.service }}, and check the views on its table.",
    ),
    Alert(
        name="PipeRejectsData",
        expression="max by (service, pipe) (byoc_pipe_bad_records) > 0"
        " or max by (service, pipe) (byoc_pipe_files_failed) > 0",
        lasting=0 * MINUTE,
        severity=Severity.WARNING,
        summary="Pipe {{ $labels.pipe }} has records or files that it could not load.",
        remedy=f"{SHOW}, which names the error table or the files.",
    ),
)
