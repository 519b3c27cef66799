# The deployment NAME. Replace each <...>, then see `byoc config check NAME` and
# `byoc preflight --stack NAME`. `byoc config docs` lists every key. This file holds no secret.
config:
  byoc:name: NAME
  byoc:region: <AWS region, such as eu-central-1>
  byoc:account: "<id of the AWS account, 12 digits>"

  # Region, zones and addresses are fixed once the deployment exists. Leave room for growth: each pod
  # takes an address. Networks that will be peered must not overlap.
  byoc:network:
    cidr: 10.40.0.0/16
    zones:
      - <first availability zone, such as eu-central-1a>
      - <second availability zone>
      - <third availability zone>
    egress: natPerZone # singleNat is cheaper; a failure of its zone cuts the others off

  byoc:cluster:
    # Networks from which `byoc` and `pulumi` reach the Kubernetes API server: yours and your CI's.
    # `curl https://checkip.amazonaws.com` prints your public address; append /32. Networks of a VPN
    # or transit gateway reach its private address.
    apiAllowedCidrs:
      - <your public network, such as 198.51.100.0/24>
    # The role that creates the cluster is its administrator. List those of your colleagues.
    # adminRoleArns: [arn:aws:iam::111111111111:role/platform-engineers]
    # Adds nodes, up to maxNodes, for `byoc verify`, larger services and their upgrades.
    autoscaling: cluster-autoscaler
    nodePools:
      - name: system # controller, monitoring, ingress
        purpose: system
        instanceTypes: [m7g.xlarge, m8g.xlarge]
        minNodes: 3
        maxNodes: 6
      - name: workload # ClickHouse and Keeper
        purpose: workload
        instanceTypes: [m7g.2xlarge, m8g.2xlarge]
        minNodes: 3
        maxNodes: 9

  # Clients connect to https://SERVICE.DOMAIN:8443 by a load balancer. Without this section they
  # connect from inside the cluster, and you by `byoc sql`.
  # byoc:endpoints:
  #   domain: clickhouse.example.com
  #   hostedZoneId: Z0123456789ABCDEFGHIJ # a public Route 53 zone with exactly this name
  #   certificateEmail: platform@example.com
  #   mysql: true # port 3306, for services that turn on the MySQL interface
  #   publicSourceRanges: [198.51.100.0/24] # none: only the VPC and its peers

  # guarded: buckets with data survive `byoc destroy`. disposable: they go with the deployment.
  byoc:storage:
    removal: guarded
    # Each warehouse has its own cloud identity. These are for restores, and for warehouses
    # that are not in this file:
    # spareIdentities: 10

  byoc:tags:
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
