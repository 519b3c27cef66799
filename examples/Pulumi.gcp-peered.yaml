# Reached from two other networks: one in the same project, and one whose owner creates the other side
# of the peering.
config:
  byoc:cloud: gcp
  byoc:name: gcp-peered
  byoc:region: us-east1
  byoc:project: acme-clickhouse
  byoc:network:
    cidr: 10.67.0.0/22
    podsCidr: 10.67.16.0/20
    servicesCidr: 10.67.32.0/20
  byoc:peering:
    - name: applications
      network: applications
      cidrs: [192.168.0.0/20]
      bothSides: true
      admitServers: true
    - name: analytics
      project: acme-analytics
      network: shared
      cidrs: [192.168.64.0/20]
  byoc:destinations:
    - name: kafka
      cidrs: [192.168.8.0/24]
      ports: [9092-9094]
  byoc:cluster:
    nodePools:
      - name: system
        purpose: system
        machineType: n4-standard-4
      - name: workload
        purpose: workload
        machineType: c4a-standard-16
        maxNodes: 12
  byoc:endpoints:
    domain: clickhouse.example.com
    dnsZone: clickhouse-example-com
    certificateEmail: platform@example.com
