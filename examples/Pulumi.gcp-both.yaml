# Partners connect over the internet, from listed networks; your own applications use the private load
# balancer. GKE upgrades nodes only on Sundays.
config:
  byoc:cloud: gcp
  byoc:name: gcp-both
  byoc:region: australia-southeast1
  byoc:project: acme-clickhouse
  byoc:network:
    cidr: 10.75.0.0/22
    podsCidr: 10.75.16.0/20
    servicesCidr: 10.75.32.0/20
    natAddresses: 3
  byoc:cluster:
    releaseChannel: stable
    maintenanceWindow:
      weekdays: [Sat, Sun]
      startHourUtc: 14
    nodePools:
      - name: system
        purpose: system
        machineType: n4-standard-4
      - name: workload
        purpose: workload
        machineType: n4-standard-16
        maxNodes: 12
  byoc:endpoints:
    domain: clickhouse.example.com
    dnsZone: clickhouse-example-com
    certificateEmail: platform@example.com
    publicSourceRanges: [203.0.113.0/24]
