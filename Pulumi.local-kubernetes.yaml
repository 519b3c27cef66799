# The deployment that `make up CLOUD=kubernetes` builds in the local cluster, without a cloud.
# The passphrase of local stacks is public. Put no real secret into this file.
encryptionsalt: v1:XenPbFJgCQc=:v1:fZzm5DWinfgOCOPk:vNIYqI3JecLYrj9eYoaNselgKcLaCg==
config:
  byoc:cloud: kubernetes
  byoc:name: local
  byoc:trial: true # the cluster has one node with 4 CPUs and 16 GiB
  byoc:cluster:
    context: local
    storageClass: standard
    acceptOpenKeeper: true # the process kubelet enforces no network policies
    networks: [127.0.0.0/8, 10.0.0.0/8, 172.16.0.0/12]
    dnsCidrs: [127.0.0.0/8] # the process kubelet answers for DNS
    workloadNodes:
      tolerations:
        - key: byoc.clickhouse.dev/pool # one of the genuine nodes has this taint
  byoc:storage:
    endpoint: https://seaweedfs.storage.svc:8333
    caFile: .byoc/local/pki/store-ca.crt
    keysSecret: storage/bucket-keys
    dataBucket: local-data
    backupBucket: local-backups
    monitoringBucket: local-metrics
  byoc:destinations:
    - name: this-machine # brokers and databases that you start
      cidrs: [127.0.0.0/8]
      ports: [1024-65535]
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
    routes: [172.20.0.0/16]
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
