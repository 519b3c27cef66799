# The deployment that `make up` builds on the local cloud.
# The passphrase of local stacks is public. Put no real secret into this file.
encryptionsalt: v1:XenPbFJgCQc=:v1:fZzm5DWinfgOCOPk:vNIYqI3JecLYrj9eYoaNselgKcLaCg==
config:
  byoc:name: local
  byoc:region: us-east-1
  byoc:account: "111111111111"
  byoc:access:
    operatorAccount: "222222222222"
    externalId: local-external-id
  byoc:network:
    cidr: 10.0.0.0/16
    zones:
      - us-east-1a
      - us-east-1b
      - us-east-1c
  byoc:destinations:
    - name: this-machine # local buckets, and brokers and databases that you start
      cidrs: [127.0.0.0/8]
      ports: [1024-65535]
  byoc:storage:
    removal: disposable
  byoc:cluster:
    # Without the autoscaler, these pools do not grow. Local nodes cost nothing.
    nodePools:
      - name: system
        purpose: system
        instanceTypes: [m6i.xlarge]
        minNodes: 1
        desiredNodes: 3
        maxNodes: 3
      - name: workload
        purpose: workload
        instanceTypes: [m7g.2xlarge]
        minNodes: 3
        desiredNodes: 6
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
