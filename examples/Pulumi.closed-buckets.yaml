# Objects can only be accessed from the VPC, and all requests are logged. Backups are locked, moved
# to cheaper storage twice and copied to another region.
config:
  byoc:name: acme
  byoc:region: eu-central-1
  byoc:account: "111111111111"
  byoc:network:
    cidr: 10.68.0.0/16
    zones: [eu-central-1a, eu-central-1b, eu-central-1c]
  byoc:storage:
    onlyFromVpc: true
    outsideVpcRoleArns: [arn:aws:iam::111111111111:role/backup-auditor]
    accessLogs: true
    backupInfrequentDays: 30
    backupArchiveDays: 60
    backupLockDays: 14
    backupReplica:
      region: eu-west-1
      keyArn: arn:aws:kms:eu-west-1:111111111111:key/66666666-0000-4000-8000-000000000000
  byoc:retention:
    backupDays: 120
    accessLogDays: 365
  byoc:warehouses:
    - name: analytics
      services:
        - name: primary
          role: primary
          memoryGib: 16
  byoc:cluster:
    apiAllowedCidrs: [198.51.100.0/24] # replace it with the network where you run `byoc up`
