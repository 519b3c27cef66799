# A deployment in a customer's AWS account. Copy it, change names, account, zones and networks, and
# see `byoc config docs` for all keys. It contains no secrets.
config:
  byoc:name: acme
  byoc:region: eu-central-1
  byoc:account: "111111111111"
  byoc:access:
    operatorAccount: "222222222222"
    externalId: 5f0c2a9e-7d1b-4f63-9b1e-acme-example
  byoc:network:
    cidr: 10.40.0.0/16
    zones:
      - eu-central-1a
      - eu-central-1b
      - eu-central-1c
    egress: natPerZone
    interfaceEndpoints: [ecr.api, ecr.dkr, sts]
    flowLogs: all
  byoc:peering:
    - name: applications
      vpcId: vpc-0123456789abcdef0
      account: "333333333333"
      cidrs: [10.60.0.0/16]
  byoc:storage:
    removal: guarded
    backupArchiveDays: 30
  byoc:retention:
    controlPlaneLogDays: 180
    flowLogDays: 90
  byoc:cluster:
    version: "1.36"
    apiAllowedCidrs: [198.51.100.0/24]
    adminRoleArns:
      - arn:aws:iam::111111111111:role/platform-engineers
    nodePools:
      - name: system
        purpose: system
        instanceTypes: [m6i.xlarge, m6a.xlarge]
        minNodes: 3
        maxNodes: 6
      - name: workload
        purpose: workload
        instanceTypes: [m7g.8xlarge, m8g.8xlarge]
        minNodes: 6
        maxNodes: 24
        volumeGib: 200
  byoc:endpoints:
    domain: clickhouse.example.com
    hostedZoneId: Z0123456789ABCDEFGHIJ
    certificateEmail: platform@example.com
    publicSourceRanges: [198.51.100.0/24]
    private: true
  byoc:monitoring:
    replicas: 2
    volumeGib: 100
  byoc:tailscale:
    enabled: true
    existingSecret: tailscale-auth-key
  byoc:tags:
    cost-center: "4711"
    team: data-platform
  byoc:warehouses:
    - name: analytics
      services:
        - name: ingest
          role: primary
          replicas: 3
          memoryGib: 64
          maxMemoryGib: 112
          allowedCidrs: [10.60.0.0/16]
        - name: dashboards
          role: secondary
          access: readOnly
          replicas: 2
          memoryGib: 32
          allowedCidrs: [10.60.0.0/16, 198.51.100.0/24]
          idle:
            enabled: true
            timeoutMinutes: 30
