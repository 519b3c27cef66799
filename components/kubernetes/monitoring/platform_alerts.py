"""Alerts about nodes, the controller, the ingress and the monitoring itself."""

from datetime import timedelta

from clickhouse_byoc.components.kubernetes.monitoring.rules import Alert, Severity
from clickhouse_byoc.components.kubernetes.names import Feature
from clickhouse_byoc.panels import limits

MINUTE = timedelta(minutes=1)

NODE_ALERTS = (
    Alert(
        name="NodeDown",
        expression='up{job="resources"} == 0',
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="Node {{ $labels.node }} does not answer. Its pods may be unreachable.",
        remedy="Run `kubectl describe node {{ $labels.node }}`.",
    ),
    Alert(
        name="NodeMemoryLow",
        expression="min by (node) (ClickHouseAsyncMetrics_OSMemoryAvailable"
        f" / ClickHouseAsyncMetrics_OSMemoryTotal) < {limits.MIN_FREE_NODE_MEMORY_RATIO}",
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="Node {{ $labels.node }} has almost no free memory, so processes may be killed.",
        remedy="Run `kubectl describe node {{ $labels.node }}`. It lists the pods and their"
        " limits.",
    ),
)

PLATFORM_ALERTS = (
    Alert(
        name="ControllerDown",
        expression='absent(up{job="pods", app="controller"} == 1)',
        lasting=3 * MINUTE,
        severity=Severity.CRITICAL,
        summary="The controller is not reachable: services keep running, but changes and"
        " repairs stop.",
        remedy="Run `kubectl -n byoc-system describe deployment controller`.",
    ),
    Alert(
        name="ReconcileFails",
        expression="increase(byoc_controller_failures_total[15m]) > 5",
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="The controller repeatedly fails to process {{ $labels.kind }} objects:"
        " {{ $labels.error }}.",
        remedy="Run `kubectl -n byoc-system logs deployment/controller`.",
    ),
    Alert(
        name="ControllerDeaf",
        expression="byoc_controller_watch_silent_seconds > 300",
        lasting=5 * MINUTE,
        severity=Severity.CRITICAL,
        summary="The controller receives no updates of {{ $labels.kind }} objects and makes"
        " no changes.",
        remedy="Its log shows why watches fail: the API server, the network or missing"
        " permissions.",
    ),
    Alert(
        name="ControllerBusy",
        expression="min_over_time(byoc_controller_queue_length[10m]) > 100",
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $value }} changes wait for the controller. Services react late.",
        remedy="Check the controller's CPU, and its log for slow replicas.",
    ),
    Alert(
        name="ActivatorDown",
        expression='absent(up{job="pods", app="activator"} == 1)',
        lasting=3 * MINUTE,
        severity=Severity.CRITICAL,
        summary="Sleeping services cannot be woken by their clients.",
        remedy="Run `kubectl -n clickhouse describe deployment activator`. `byoc service wake`"
        " still works.",
    ),
    Alert(
        name="WakeUpFails",
        expression='increase(byoc_activator_connections_total{outcome="timed_out"}[15m]) > 0',
        lasting=0 * MINUTE,
        severity=Severity.WARNING,
        summary="Clients were refused, because their sleeping service did not wake up in time.",
        remedy="`byoc service list` shows services that are waking; check their events.",
    ),
    Alert(
        name="ExporterDown",
        expression='up{job=~"pods|kube-state-metrics",'
        ' app=~"state-exporter|usage-scraper|kube-state-metrics"} == 0',
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.app }} is not reachable.",
        remedy="Check the pod's events and log.",
    ),
    Alert(
        name="IngressDown",
        expression='absent(up{job="pods", app="ingress"} == 1)',
        lasting=3 * MINUTE,
        severity=Severity.CRITICAL,
        summary="No pod of the ingress answers, so no client outside the cluster can connect.",
        remedy="`byoc status` shows why its pods are not ready.",
        needs=Feature.INGRESS,
    ),
    Alert(
        name="IngressOutdated",
        expression='up{job="pods", app="ingress"} == 0'
        " or time() - byoc_ingress_updated_seconds > 300",
        lasting=5 * MINUTE,
        severity=Severity.CRITICAL,
        summary="{{ $labels.pod }} is down or does not learn of new services and allow-lists.",
        remedy="Check the logs of its containers haproxy and updater.",
    ),
    Alert(
        name="IngressFull",
        expression="haproxy_process_current_connections / haproxy_process_max_connections"
        f" > {limits.MAX_INGRESS_RATIO}",
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} has almost as many connections as it accepts. New clients"
        " will have to wait.",
        remedy="Find clients that open more connections than they use.",
    ),
    Alert(
        name="IngressCertificateExpires",
        expression="byoc_ingress_certificate_expires_seconds - time()"
        f" < {limits.MIN_CERTIFICATE_DAYS} * 86400",
        lasting=30 * MINUTE,
        severity=Severity.CRITICAL,
        summary="The certificate of the ingress is missing, or expires in less than 14 days.",
        remedy="Check the Certificate object and cert-manager's log, or renew your own Secret.",
    ),
)

GENERAL_ALERTS = (  # These also apply in a cluster without the controller.
    Alert(
        name="VolumeClaimPending",
        expression='kube_persistentvolumeclaim_status_phase{phase="Pending"} == 1',
        lasting=15 * MINUTE,
        severity=Severity.WARNING,
        summary="PersistentVolumeClaim {{ $labels.persistentvolumeclaim }} has no volume.",
        remedy="Check its events. Often the node group has no capacity in the required zone.",
    ),
    Alert(
        name="PodCrashLooping",
        expression="increase(kube_pod_container_status_restarts_total[15m]) > 3",
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.container }} in {{ $labels.pod }} keeps restarting.",
        remedy="Run `kubectl logs --previous` for the container.",
    ),
    Alert(
        name="TelemetryFails",
        expression="increase(byoc_telemetry_failures_total[15m]) > 5",
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.app }} cannot deliver its data to the operator.",
        remedy="Its log names the queue or bucket that refuses it.",
    ),
    Alert(
        name="LogsNotStored",
        expression='up{job="pods", app="log-agent"} == 0'
        " or otelcol_exporter_queue_size / otelcol_exporter_queue_capacity > 0.5"
        " or on (pod) (otelcol_exporter_queue_size > 0"
        " unless on (pod) increase(otelcol_exporter_sent_log_records[5m]) > 0)",
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="The log agent on {{ $labels.node }} is down, stuck or far behind.",
        remedy="Check the agent's log, and `byoc service show loghouse`.",
    ),
    Alert(
        name="PrometheusMemoryHigh",
        expression='sum by (pod) (container_memory_working_set_bytes{container="prometheus"})'
        ' / sum by (pod) (container_spec_memory_limit_bytes{container="prometheus"})'
        f" > {limits.MAX_MEMORY_RATIO}",
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} is about to run out of memory. Metrics and alerts would stop.",
        remedy="Raise byoc:monitoring.memoryGib and run `byoc up`.",
    ),
    Alert(
        name="RuleFailures",
        expression="increase(prometheus_rule_evaluation_failures_total[10m]) > 0",
        lasting=0 * MINUTE,
        severity=Severity.WARNING,
        summary="Prometheus cannot evaluate the rule group {{ $labels.rule_group }}.",
        remedy="The rules page of Prometheus shows the errors.",
    ),
    Alert(
        name="NotificationsFail",
        expression="increase(alertmanager_notifications_failed_total[10m]) > 0",
        lasting=5 * MINUTE,
        severity=Severity.CRITICAL,
        summary="Alertmanager cannot deliver notifications.",
        remedy="Check the receivers in byoc:monitoring and what answers there.",
    ),
    Alert(
        name="SamplesNotUploaded",
        # If nothing has ever been uploaded, the time counts from the start of the process.
        expression="time() - max by (namespace, pod) ("
        'thanos_objstore_bucket_last_successful_upload_time{job="thanos"}'
        ' or process_start_time_seconds{job="thanos"}) > 4 * 3600',
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="No metrics have been uploaded to the monitoring bucket for 4 hours.",
        remedy="Check the log of the thanos container and the role of byoc-monitoring/prometheus.",
    ),
    Alert(
        name="LongTermMetricsDown",
        expression='up{job="pods", app=~"thanos-.+"} == 0',
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.app }} does not answer, so old metrics cannot be read or thinned out.",
        remedy="Check the pod's events and log. Recent metrics and alerts are not affected.",
    ),
    Alert(
        name="CompactorHalted",
        expression="thanos_compact_halted == 1",
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="Metrics in the monitoring bucket are no longer merged and deleted, so it grows.",
        remedy="The log of thanos-compactor names the block that it cannot process.",
    ),
    Alert(
        name="Watchdog",
        expression="vector(1)",
        lasting=0 * MINUTE,
        severity=Severity.NONE,
        summary="Always fires: if it stops arriving, alerting is broken.",
        remedy="No action needed.",
    ),
)
