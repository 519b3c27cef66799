# No load balancers. Connect from pods in the cluster, through the tailnet or with `byoc sql`.
# For pods, add podsCidr to the allowedCidrs of their service.
config:
  byoc:cloud: gcp
  byoc:name: gcp-inside
  byoc:region: asia-northeast1
  byoc:project: acme-clickhouse
  byoc:network:
    cidr: 10.74.0.0/22
    podsCidr: 10.74.16.0/20
    servicesCidr: 10.74.32.0/20
  byoc:cluster:
    nodePools:
      - name: system
        purpose: system
        machineType: n4-standard-4
      - name: workload
        purpose: workload
        machineType: c4a-standard-16
        maxNodes: 12
  byoc:tailscale:
    enabled: true
    existingSecret: tailscale-auth
