# The deployment NAME. Replace each <...>, then see `byoc config check NAME` and
# `byoc preflight --stack NAME`. `byoc config docs` lists every key. This file holds no secret.
config:
  byoc:cloud: kubernetes
  byoc:name: NAME
  # byoc:trial: true # fits one node with 4 CPUs and 16 GiB; not for data that matters

  byoc:cluster:
    context: <context of your kubeconfig, from kubectl config get-contexts>
    storageClass: <storage class, from kubectl get storageclasses>
    # workloadNodes: # for ClickHouse and Keeper; any node by default
    #   selector: {pool: clickhouse}
    #   tolerations: [{key: dedicated, value: clickhouse}]

  # The buckets must exist, and should have versioning. They stay after `byoc destroy`.
  byoc:storage:
    endpoint: <URL of the object store; remove this line for Amazon S3, and set region>
    dataBucket: <bucket for tables>
    backupBucket: <bucket for backups>
    keysSecret: <namespace/name of a Secret with access_key_id and secret_access_key>

  # Clients connect to https://SERVICE.DOMAIN:8443 by a load balancer. Without this section they
  # connect from pods, if their range is in the service's allowedCidrs, and you by `byoc sql`.
  # byoc:endpoints:
  #   domain: clickhouse.example.com
  #   clusterIssuer: letsencrypt # of cert-manager; or tlsSecret: namespace/name

  # Without a receiver, alerts about lost data or failed backups reach nobody. Set a webhook with
  # `pulumi config set --secret --path byoc:monitoring.alertWebhook URL`, or send email:
  # byoc:monitoring:
  #   alertEmail:
  #     to: [oncall@example.com]
  #     sender: alerts@example.com
  #     server: smtp.example.com:587

  # `byoc up` applies each key that you change here. Changes by commands stay otherwise.
  byoc:warehouses:
    - name: main
      services:
        - name: primary
          role: primary
          replicas: 3
          memoryGib: 8 # of each replica, with 1 CPU for every 4
