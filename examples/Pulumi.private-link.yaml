# Clients in other accounts connect only through PrivateLink. Each connection must be accepted, and
# nothing is open to the internet.
config:
  byoc:name: privatelink
  byoc:region: eu-central-1
  byoc:account: "111111111111"
  byoc:network:
    cidr: 10.81.0.0/16
    zones: [euc1-az1, euc1-az2, euc1-az3]
    egress: natPerZone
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
    mysql: true # port 3306, also through the private endpoints
    hostedZoneId: Z0123456789ABCDEFGHIJ
    certificateEmail: platform@example.com
    privateLink:
      allowedPrincipals:
        - arn:aws:iam::333333333333:root
      acceptedEndpoints: [vpce-0123456789abcdef0]
      supportedRegions: [eu-west-1]
