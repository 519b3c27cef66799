# The deployment that `make up CLOUD=azure` builds on the local Azure.
# The passphrase of local stacks is public. Put no real secret into this file.
encryptionsalt: v1:XenPbFJgCQc=:v1:fZzm5DWinfgOCOPk:vNIYqI3JecLYrj9eYoaNselgKcLaCg==
config:
  byoc:cloud: azure
  byoc:name: local
  byoc:region: eastus2
  byoc:subscription: 22222222-2222-4222-8222-222222222222
  byoc:tenant: 11111111-1111-4111-8111-111111111111
  byoc:encryption:
    keys: platform # the provider waits two minutes for a vault
  byoc:destinations:
    - name: this-machine # local buckets, and brokers and databases that you start
      cidrs: [127.0.0.0/8]
      ports: [1024-65535]
  byoc:storage:
    removal: disposable
    softDeleteDays: 0
    warehouseBuckets: [main]
  byoc:cluster:
    apiAllowedCidrs: [198.51.100.0/24]
    nodePools:
      - name: system
        purpose: system
        vmSize: Standard_D4s_v5
        minNodes: 2
        maxNodes: 3
      - name: workload
        purpose: workload
        vmSize: Standard_D8s_v5
        minNodes: 3
        maxNodes: 6
  byoc:platform:
    awaitWorkloads: false
  byoc:endpoints:
    domain: clickhouse.test
    tlsSecret: ingress-tls # from the local authority
    mysql: true
  byoc:monitoring:
    grafana: false # no package registry has it
    kubeStateMetrics: false # `byoc local enable-all` turns on the add-ons
    longTerm: false
  byoc:tailscale:
    enabled: false
    loginServer: https://192.0.2.1 # the local coordination server
    authKeyFile: .byoc/local/secrets/tailscale-auth-key
  byoc:tags:
    environment: local
  byoc:warehouses:
    - name: main
      dataRetention: delete
      seeding: true
      keeper:
        replicas: 1
        memoryGib: 1
      volumeGib: 10
      services:
        - name: primary
          role: primary
          replicas: 2 # 3 by default; here the replica of reports is the third that confirms inserts
          memoryGib: 8
        - name: reports
          role: secondary
          access: readOnly
          replicas: 1
          memoryGib: 8
