# A VPC peering that is configured on both sides, with a role from the peer's owner: it accepts the
# peering, adds routes back, and allows clients with restricted egress to reach the services.
config:
  byoc:name: bothsides
  byoc:region: eu-central-1
  byoc:account: "111111111111"
  byoc:network:
    cidr: 10.82.0.0/16
    zones: [eu-central-1a, eu-central-1b, eu-central-1c]
    egress: singleNat
  byoc:peering:
    - name: applications
      vpcId: vpc-0123456789abcdef0
      account: "333333333333"
      region: eu-west-1
      cidrs: [10.162.0.0/16]
      accepter:
        roleArn: arn:aws:iam::333333333333:role/clickhouse-peering
        routeTableIds: [rtb-0123456789abcdef0, rtb-0123456789abcdef1]
        securityGroupIds: [sg-0123456789abcdef0]
        sourceSecurityGroupIds: [sg-0123456789abcdef1]
        dnsResolution: true
  byoc:destinations:
    - name: kafka
      cidrs: [10.162.8.0/24]
      ports: [9092-9094]
  byoc:cluster:
    apiAllowedCidrs: [198.51.100.0/24] # replace it with the network where you run `byoc up`
    nodePools:
      - name: system
        purpose: system
        instanceTypes: [m6i.xlarge, m6a.xlarge]
      - name: workload
        purpose: workload
        instanceTypes: [m7g.4xlarge, m8g.4xlarge]
        maxNodes: 12
  byoc:endpoints:
    domain: clickhouse.example.com
    hostedZoneId: Z0123456789ABCDEFGHIJ
    certificateEmail: platform@example.com
