config:
  byoc:cloud: kubernetes
  byoc:name: trial
  byoc:trial: true
  byoc:cluster:
    context: kind-kind
    storageClass: standard
    acceptOpenKeeper: true # whether kind enforces network policies depends on your kernel
    verifyKubelets: false # those of kind sign their own certificates
  byoc:storage:
    endpoint: http://seaweedfs.storage.svc:8333
    keysSecret: storage/bucket-keys
    dataBucket: trial-data
    backupBucket: trial-backups
  byoc:endpoints:
    domain: trial.localhost
    tlsSecret: default/ingress-tls
    serviceType: ClusterIP # ingress.yaml opens it to this machine
    mysql: true
  byoc:warehouses:
    - name: main
      keeper: {replicas: 3, memoryGib: 1}
      services:
        - {name: primary, role: primary, replicas: 2} # a third would not fit into 4 CPUs
