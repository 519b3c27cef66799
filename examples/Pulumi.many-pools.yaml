# ClickHouse on ARM and x86, a pool in a single zone for workloads that must stay there, and a
# tainted pool for your own pods.
config:
  byoc:name: pools
  byoc:region: eu-central-1
  byoc:account: "111111111111"
  byoc:network:
    cidr: 10.59.0.0/16
    zones: [eu-central-1a, eu-central-1b, eu-central-1c]
    egress: natPerZone
  byoc:cluster:
    apiAllowedCidrs: [198.51.100.0/24] # replace it with the network where you run `byoc up`
    version: "1.36"
    nodePools:
      - name: system
        purpose: system
        instanceTypes: [m6i.xlarge]
      - name: arm
        purpose: workload
        instanceTypes: [m7g.4xlarge, m8g.4xlarge]
        maxNodes: 24
      - name: x86
        purpose: workload
        instanceTypes: [m7i.4xlarge, m6i.4xlarge]
        minNodes: 0
        maxNodes: 12
        replacement: inPlace
      - name: memory
        purpose: workload
        instanceTypes: [r7g.4xlarge]
        minNodes: 0
        maxNodes: 6
        zones: [eu-central-1a]
      - name: jobs
        purpose: workload
        instanceTypes: [c7g.2xlarge]
        minNodes: 0
        maxNodes: 6
        labels:
          example.com/team: batch
        taints:
          - key: example.com/dedicated
            value: batch
  byoc:endpoints:
    domain: clickhouse.example.com
    hostedZoneId: Z0123456789ABCDEFGHIJ
    certificateEmail: platform@example.com
