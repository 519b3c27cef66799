# The deployment NAME. Replace each <...>, then see `byoc config check NAME` and
# `byoc preflight --stack NAME`. `byoc config docs` lists every key. This file holds no secret.
config:
  byoc:cloud: azure
  byoc:name: NAME
  byoc:region: <region of Azure, such as swedencentral>
  byoc:subscription: <ID of the subscription, from az account show>
  byoc:tenant: <ID of its tenant, from az account show>

  # Region and addresses are fixed once the deployment exists. Networks that will be peered must not
  # overlap any of these ranges.
  byoc:network:
    cidr: 10.40.0.0/22
    apiCidr: 10.40.4.0/28
    podsCidr: 10.244.0.0/16
    servicesCidr: 10.40.32.0/20

  # Administrators of cluster and keys, including you. By default, only the caller of `byoc up`.
  # byoc:access:
  #   admins: [group:00000000-0000-4000-8000-000000000000] # its object ID

  byoc:cluster:
    # Who may reach the API server: all machines that run `byoc`.
    apiAllowedCidrs:
      - <your public network, such as 198.51.100.0/24>
    # The nodes may pull from it. Remove it if all images are public.
    registry: <resource ID of your container registry, from az acr show>
    # A pool keeps its size. For other nodes, add a pool with another name.
    nodePools:
      - name: system # controller, monitoring, ingress
        purpose: system
        vmSize: Standard_D4s_v5
        minNodes: 3
        maxNodes: 6
      - name: workload # ClickHouse and Keeper
        purpose: workload
        vmSize: Standard_D8s_v5
        minNodes: 3
        maxNodes: 9

  # Clients connect to https://SERVICE.DOMAIN:8443 by a load balancer. Without this section they
  # connect from pods, if podsCidr is in the service's allowedCidrs, and you by `byoc sql`.
  # byoc:endpoints:
  #   domain: clickhouse.example.com
  #   dnsZone: /subscriptions/ID/resourceGroups/dns/providers/Microsoft.Network/dnsZones/example.com
  #   certificateEmail: platform@example.com
  #   mysql: true # port 3306, for services that turn on the MySQL interface
  #   publicSourceRanges: [198.51.100.0/24] # none: only the network and its peers

  # guarded: storage accounts survive `byoc destroy`. disposable: they go with the deployment.
  byoc:storage:
    removal: guarded
    # Each warehouse has its own cloud identity. These are for restores, and for warehouses
    # that are not in this file:
    # spareIdentities: 3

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
