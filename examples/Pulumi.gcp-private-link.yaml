# Offered over Private Service Connect to two projects, whose networks may have the same addresses as
# the deployment.
config:
  byoc:cloud: gcp
  byoc:name: gcp-private-link
  byoc:region: us-east4
  byoc:project: acme-clickhouse
  byoc:network:
    cidr: 10.68.0.0/22
    podsCidr: 10.68.16.0/20
    servicesCidr: 10.68.32.0/20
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
    mysql: true # port 3306, also through the private endpoints
    dnsZone: clickhouse-example-com
    certificateEmail: platform@example.com
    privateServiceConnect:
      acceptedProjects: [acme-applications, partner-analytics]
      cidr: 10.68.8.0/28
