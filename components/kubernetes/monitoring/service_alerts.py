"""Alerts about services, warehouses, Keeper and their backups."""

from datetime import timedelta

from clickhouse_byoc.components.kubernetes.monitoring.outage_alerts import KEEPER_SERVES
from clickhouse_byoc.components.kubernetes.monitoring.rules import Alert, Severity
from clickhouse_byoc.components.kubernetes.names import Feature
from clickhouse_byoc.panels import limits

MINUTE = timedelta(minutes=1)
DISK = "ClickHouseAsyncMetrics_Disk"
"""ClickHouse 26.9 has the name of the disk in a label, earlier versions in the metric's name."""
UNLESS_COPYING = " unless on (warehouse, service, replica) byoc_replica_copying == 1"
"""A new replica is behind for as long as its copy takes, and has no clients meanwhile."""

WRITES_PER_GIB_HOUR, READS_PER_WRITE = 2000, 14
"""At list prices, 2000 writes cost as much as one GiB-hour of memory, and 14 reads as much as one
write. This holds to within a fifth on every cloud."""

SERVICE_ALERTS = (
    Alert(
        name="ReplicaNotReady",
        expression='up{job="pods", app="clickhouse-server"} == 0'
        ' or on (namespace, pod) kube_pod_status_ready{namespace="clickhouse", condition="true",'
        ' pod!~".+-collector-[0-9a-f]{12}"} == 0',
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} has not been ready for 5 minutes.",
        remedy="Run `byoc status`, then check the pod's events and log.",
    ),
    Alert(
        name="KeeperMemberDown",
        expression=f"up{{app='clickhouse-keeper'}} == 0 or {KEEPER_SERVES} == 0",
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} of {{ $labels.warehouse }} is not reachable or has no leader.",
        remedy="Check the pod's events and log. If another member fails, Keeper can lose"
        " its majority.",
    ),
    Alert(
        name="KeeperMemoryFull",
        expression="ClickHouseAsyncMetrics_KeeperIsExceedingMemorySoftLimitHit"
        "{app='clickhouse-keeper'} > 0",
        lasting=1 * MINUTE,
        severity=Severity.CRITICAL,
        summary="{{ $labels.pod }} of {{ $labels.warehouse }} is short of memory and refuses"
        " writes.",
        remedy="Raise `spec.keeper.memoryGib` of the Warehouse.",
    ),
    Alert(
        name="KeeperSlow",
        expression="sum by (namespace, warehouse)"
        " (rate(ClickHouseProfileEvents_ZooKeeperWaitMicroseconds[5m]))"
        " / (sum by (namespace, warehouse)"
        " (rate(ClickHouseProfileEvents_ZooKeeperTransactions[5m])) > 0)"
        f" > {limits.MAX_KEEPER_LATENCY_MS} * 1000",
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="Keeper of {{ $labels.warehouse }} is slow, so inserts and changes of tables"
        " take longer.",
        remedy="Check the CPU and the volumes of its members.",
    ),
    Alert(
        name="DiskNearFull",
        expression='kubelet_volume_stats_available_bytes{namespace=~"clickhouse|byoc-.*"}'
        f" / kubelet_volume_stats_capacity_bytes < {1 - limits.MAX_VOLUME_RATIO:.2f}",
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="Volume {{ $labels.persistentvolumeclaim }} has less than 15 % free space.",
        remedy="Increase the volume size; gp3 volumes grow without a restart.",
    ),
    Alert(
        name="ServerDiskNearFull",
        expression=f'({DISK}Available{{disk="default"}} or {DISK}Available_default)'
        f' / ({DISK}Total{{disk="default"}} or {DISK}Total_default)'
        f" < {1 - limits.MAX_SERVER_DISK_RATIO:.2f}",
        lasting=5 * MINUTE,
        severity=Severity.CRITICAL,
        summary="The disk of {{ $labels.pod }} has less than 10 % free space.",
        remedy="Enlarge it with `byoc warehouse volume`. Inserts fail when the disk is full.",
    ),
    Alert(
        name="ManyParts",
        expression=f"ClickHouseAsyncMetrics_MaxPartCountForPartition > {limits.MAX_PARTS}",
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="A partition on {{ $labels.pod }} has {{ $value }} parts, so ClickHouse"
        " delays inserts.",
        remedy="Insert in larger batches, or give the service more CPU for merges.",
    ),
    Alert(
        name="InsertsRejected",
        expression="increase(ClickHouseProfileEvents_RejectedInserts[5m]) > 0",
        lasting=0 * MINUTE,
        severity=Severity.CRITICAL,
        summary="{{ $labels.pod }} rejects inserts, because a partition has too many parts.",
        remedy="Pause inserts until merges have caught up; then insert in larger batches.",
    ),
    Alert(
        name="ReplicationQueueLong",
        expression=f"ClickHouseAsyncMetrics_ReplicasSumQueueSize > {limits.MAX_QUEUE_LENGTH}"
        + UNLESS_COPYING,
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} has {{ $value }} replication tasks to do, and does not"
        " catch up.",
        remedy="Query system.replication_queue on that replica to see what it is waiting for.",
    ),
    Alert(
        name="ReplicationLag",
        expression=f"ClickHouseAsyncMetrics_ReplicasMaxAbsoluteDelay > {limits.MAX_LAG_S}"
        + UNLESS_COPYING,
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} is {{ $value }} seconds behind in replication.",
        remedy="Query system.replication_queue on that replica to see what it is waiting for.",
    ),
    Alert(
        name="ReplicaReadOnly",
        expression="ClickHouseMetrics_ReadonlyReplica > 0",
        lasting=5 * MINUTE,
        severity=Severity.CRITICAL,
        summary="{{ $value }} tables on {{ $labels.pod }} are read-only.",
        remedy="The usual cause is a lost Keeper session: check the Keeper alerts first.",
    ),
    Alert(
        name="OutOfMemoryKill",
        expression="byoc:replica_oom_kills:increase5m > 0"
        " or on (namespace, pod) ("
        'kube_pod_container_status_last_terminated_reason{reason="OOMKilled"} == 1'
        " and on (namespace, pod, container)"
        " increase(kube_pod_container_status_restarts_total[10m]) > 0)",
        lasting=0 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} ran out of memory and was killed.",
        remedy="Increase memory.maxGib of the service, or find the query in system.query_log.",
    ),
    Alert(
        name="ObjectStorageFails",
        expression="sum by (namespace, warehouse, service)"
        " (rate(ClickHouseProfileEvents_S3WriteRequestsErrors[5m])"
        # ClickHouse counts the statuses 429 and 503 apart from other errors.
        " + rate(ClickHouseProfileEvents_S3WriteRequestsThrottling[5m]))"
        " > 0.5 * sum by (namespace, warehouse, service)"
        " (rate(ClickHouseProfileEvents_S3WriteRequestsCount[5m]))",
        lasting=5 * MINUTE,
        severity=Severity.CRITICAL,
        summary="{{ $labels.service }} cannot write to object storage, so inserts fail.",
        remedy="Check the role of the servers, the policy of the bucket and its key.",
    ),
    Alert(
        name="RequestsCostMoreThanCompute",
        expression="sum by (warehouse)"
        " (increase(ClickHouseProfileEvents_S3WriteRequestsCount[1h])"
        f" + increase(ClickHouseProfileEvents_S3ReadRequestsCount[1h]) / {READS_PER_WRITE})"
        f" / {WRITES_PER_GIB_HOUR} / (sum by (warehouse)"
        " (max by (warehouse, service) (byoc_service_allocated_memory_bytes)) / 2^30 > 0) > 1",
        lasting=180 * MINUTE,
        severity=Severity.WARNING,
        summary='Requests of {{ $labels.warehouse }} to the bucket cost {{ printf "%.1f" $value }}'
        " times as much as its replicas.",
        remedy="`byoc cost --warehouse {{ $labels.warehouse }}` names the largest saving.",
    ),
    Alert(
        name="SignatureNotRenewed",
        expression='byoc_signature_age_seconds > 24 * 3600 or up{job="signer"} == 0',
        lasting=30 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} loses access to its data 6 days after the last renewal.",
        remedy="Read the log of its container signer, and check the roles of the servers.",
        needs=Feature.SIGNATURES,
    ),
    Alert(
        name="SignatureNotLoaded",
        # A server counts a load after its disks have accepted it, and the first at its start.
        expression="(ClickHouseProfileEvents_MainConfigLoads > 0)"
        " == ClickHouseProfileEvents_MainConfigLoads offset 7h"
        " and ClickHouseAsyncMetrics_Uptime > 7 * 3600"
        " and on (pod) (byoc_signature_age_seconds > 0 < 7 * 3600)",
        lasting=30 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} has not loaded its new signature, and loses access to its data"
        " within 6 days.",
        remedy="Look for errors of ConfigReloader in its log, and restart the service.",
        needs=Feature.SIGNATURES,
    ),
    Alert(
        name="BucketKeysRefused",
        expression='byoc_bucket_keys_refused > 0 or up{job="signer"} == 0',
        lasting=5 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.pod }} cannot switch to new keys of the buckets.",
        remedy="Keep the old keys valid, and read the log of its container signer.",
        needs=Feature.BUCKET_KEYS,
    ),
    Alert(
        name="BackupFails",
        expression='increase(byoc_backup_attempts_total{result="failed"}[1h]) > 0',
        lasting=0 * MINUTE,
        severity=Severity.WARNING,
        summary="A backup of {{ $labels.warehouse }} failed. The controller tries again.",
        remedy="`byoc backup list {{ $labels.warehouse }}` shows the reason.",
    ),
    Alert(
        name="BackupIncomplete",
        expression="max by (warehouse) (byoc_warehouse_backup_incomplete) > 0",
        lasting=0 * MINUTE,
        severity=Severity.WARNING,
        summary="The latest backup of {{ $labels.warehouse }} cannot be restored whole.",
        remedy="`byoc backup show` with the name from `byoc backup list {{ $labels.warehouse }}`"
        " says what it lacks.",
    ),
    Alert(
        name="BackupTooOld",
        expression="time() - byoc_warehouse_last_backup_timestamp_seconds"
        f" > byoc_warehouse_backup_period_seconds + {limits.MAX_BACKUP_DURATION_S}",
        lasting=10 * MINUTE,
        severity=Severity.CRITICAL,
        summary="The latest backup of {{ $labels.warehouse }} is older than its schedule allows.",
        remedy="`byoc backup list {{ $labels.warehouse }}` shows which backup failed and why.",
    ),
    Alert(
        name="BackupExpiresSoon",
        expression="max by (warehouse) (byoc_warehouse_backup_expiring) > 0",
        lasting=0 * MINUTE,
        severity=Severity.WARNING,
        summary="The bucket will soon delete a needed backup of {{ $labels.warehouse }}.",
        remedy="`byoc backup list {{ $labels.warehouse }}` shows which one, and when.",
    ),
    Alert(
        name="PartsLost",
        expression="max by (warehouse) (byoc_warehouse_tables_with_loss) > 0",
        lasting=0 * MINUTE,
        severity=Severity.CRITICAL,
        # Alerts leave the cluster, so they do not name tables or partitions.
        summary="{{ $value }} tables of {{ $labels.warehouse }} lack rows.",
        remedy="`byoc status` shows the tables, their partitions and the next command.",
    ),
    Alert(
        name="ObjectsMissing",
        expression="max by (warehouse) (byoc_warehouse_missing_objects) > 0",
        lasting=0 * MINUTE,
        severity=Severity.CRITICAL,
        summary="Replicas of {{ $labels.warehouse }} refer to objects that the bucket has lost.",
        remedy="Run `byoc warehouse undo-sweep {{ $labels.warehouse }} --missing` soon.",
    ),
    Alert(
        name="CollectorStalled",
        expression="time() - max by (warehouse) (byoc_warehouse_last_pass_timestamp_seconds)"
        " > 66 * 3600",
        lasting=360 * MINUTE,  # for the first pass after an upgrade, or after `garbage: ignore`
        severity=Severity.WARNING,
        summary="The collector has not completed a pass over {{ $labels.warehouse }} for 3 days.",
        remedy="`byoc warehouse storage {{ $labels.warehouse }}` shows why.",
    ),
    Alert(
        name="ServiceDegraded",
        expression='max by (warehouse, service) (byoc_service_phase{phase="Degraded"}) == 1',
        lasting=10 * MINUTE,
        severity=Severity.WARNING,
        summary="{{ $labels.service }} has been degraded for 10 minutes.",
        remedy="Check the conditions of the service: they show which step is waiting, and"
        " for what.",
    ),
    Alert(
        name="ServiceCertificateExpires",
        expression="min by (warehouse, service) (byoc_service_certificate_expires_seconds) - time()"
        f" < {limits.MIN_CERTIFICATE_DAYS} * 86400",
        lasting=30 * MINUTE,
        severity=Severity.CRITICAL,
        summary="The certificate of {{ $labels.service }} is missing, or expires in less than 14"
        " days.",
        remedy="Put a renewed certificate into the Secret that `spec.tls.secret` of the service"
        " names.",
    ),
    Alert(
        name="ChangeGivenUp",
        expression="max by (warehouse, service) (byoc_service_change_given_up) > 0",
        lasting=0 * MINUTE,
        severity=Severity.WARNING,
        summary="A change of {{ $labels.service }} has failed and is not tried again.",
        remedy="`byoc service show {{ $labels.service }}` shows the reason. Remove the cause, then"
        " restart the service.",
    ),
    Alert(
        name="ChangeKeepsFailing",
        expression="max by (warehouse, service) (byoc_service_change_failures) >= 3"
        " unless max by (warehouse, service) (byoc_service_change_given_up) > 0",
        lasting=0 * MINUTE,
        severity=Severity.WARNING,
        summary="New replicas of {{ $labels.service }} have failed {{ $value }} times.",
        remedy="`byoc service show {{ $labels.service }}` shows the reason. Remove the cause, or"
        " undo the change.",
    ),
)
