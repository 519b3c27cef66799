# Services on the internet, open to listed networks, with locked backups, a fixed maintenance calendar
# and a pool of its own for large replicas.
config:
  byoc:cloud: gcp
  byoc:name: gcp-public
  byoc:region: us-east4
  byoc:project: acme-public
  byoc:labels:
    team: data-platform
  byoc:network:
    cidr: 10.63.0.0/22
    podsCidr: 10.63.16.0/20
    servicesCidr: 10.63.32.0/20
    natAddresses: 2
    flowLogs: all
  byoc:storage:
    backupNearlineDays: 14
    backupLockDays: 14
  byoc:retention:
    backupDays: 90
  byoc:cluster:
    releaseChannel: stable
    maintenanceWindow:
      weekdays: [Sat, Sun]
      startHourUtc: 4
      hours: 8
    maintenanceExclusions:
      - name: year-end
        firstDay: 2026-12-20
        lastDay: 2027-01-06
        scope: noMinorOrNodeUpgrades
    nodePools:
      - name: system
        purpose: system
        machineType: n4-standard-4
      - name: workload
        purpose: workload
        machineType: n4-standard-16
      - name: large
        purpose: workload
        machineType: c4-highmem-32
        minNodes: 0
        maxNodes: 6
  byoc:endpoints:
    domain: db.example.com
    dnsZone: db-example-com
    certificateEmail: platform@example.com
    publicSourceRanges: [203.0.113.0/24, 198.51.100.0/24]
    private: false
