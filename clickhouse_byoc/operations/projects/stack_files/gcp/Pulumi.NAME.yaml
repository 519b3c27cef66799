# The deployment NAME. Replace each <...>, then see `byoc config check NAME` and
# `byoc preflight --stack NAME`. `byoc config docs` lists every key. This file holds no secret.
config:
  byoc:cloud: gcp
  byoc:name: NAME
  byoc:region: <region of Google Cloud, such as europe-west4>
  byoc:project: <ID of the project, such as acme-clickhouse>

  # Region and addresses are fixed once the deployment exists. Leave room for growth: a node takes 64
  # addresses of podsCidr. Networks that will be peered must not overlap.
  byoc:network:
    cidr: 10.40.0.0/22
    podsCidr: 10.40.16.0/20
    servicesCidr: 10.40.32.0/20

  # Colleagues who administer the cluster. They also need roles/container.clusterViewer.
  # byoc:access:
  #   admins: [user:ada@example.com]

  byoc:cluster:
    deletionProtection: true # false lets `byoc destroy` delete the cluster
    nodePools:
      - name: system # controller, monitoring, ingress
        purpose: system
        machineType: n4-standard-4
        minNodes: 3
        maxNodes: 6
      - name: workload # ClickHouse and Keeper
        purpose: workload
        machineType: n4-standard-8
        minNodes: 3
        maxNodes: 9

  # Clients connect to https://SERVICE.DOMAIN:8443 by a load balancer. Without this section they
  # connect from pods, if podsCidr is in the service's allowedCidrs, and you by `byoc sql`.
  # byoc:endpoints:
  #   domain: clickhouse.example.com
  #   dnsZone: clickhouse-example-com # the zone of the domain in Cloud DNS
  #   certificateEmail: platform@example.com
  #   mysql: true # port 3306, for services that turn on the MySQL interface
  #   publicSourceRanges: [198.51.100.0/24] # none: only the network and its peers

  # guarded: buckets with data survive `byoc destroy`. disposable: they go with the deployment.
  byoc:storage:
    removal: guarded
    # Each warehouse has its own cloud identity. These are for restores, and for warehouses
    # that are not in this file:
    # spareIdentities: 3

  byoc:labels:
    environment: NAME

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
