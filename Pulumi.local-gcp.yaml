# The deployment that `make up CLOUD=gcp` builds on the local Google Cloud.
# The passphrase of local stacks is public. Put no real secret into this file.
encryptionsalt: v1:XenPbFJgCQc=:v1:fZzm5DWinfgOCOPk:vNIYqI3JecLYrj9eYoaNselgKcLaCg==
config:
  byoc:cloud: gcp
  byoc:name: local
  byoc:region: us-central1
  byoc:project: byoc-local
  byoc:network:
    cidr: 10.0.0.0/20
    podsCidr: 10.16.0.0/16
    servicesCidr: 172.20.0.0/16
  byoc:encryption:
    tde: true
  byoc:destinations:
    - name: this-machine # local buckets, and brokers and databases that you start
      cidrs: [127.0.0.0/8]
      ports: [1024-65535]
  byoc:storage:
    removal: disposable
    softDeleteDays: 0
    warehouseBuckets: [main]
  byoc:cluster:
    deletionProtection: false
    nodePools:
      - name: system
        purpose: system
        machineType: n4-standard-4
        minNodes: 1
        maxNodes: 3
      - name: workload
        purpose: workload
        machineType: n4-standard-8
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
  byoc:labels:
    environment: local
  byoc:warehouses:
    - name: main
      tde: true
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
