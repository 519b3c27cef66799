# Applied by the operator through the account from `gcp-onboarding`, which is the only access to the
# project that is needed.
config:
  byoc:cloud: gcp
  byoc:name: gcp-operated
  byoc:region: europe-west4
  byoc:project: acme-clickhouse
  byoc:access:
    serviceAccount: gcp-operated-provision@acme-clickhouse.iam.gserviceaccount.com
  byoc:network:
    cidr: 10.64.0.0/22
    podsCidr: 10.64.16.0/20
    servicesCidr: 10.64.32.0/20
  byoc:cluster:
    apiAcceptsKubernetesTokens: true # for kubectl during an access request
    nodePools:
      - name: system
        purpose: system
        machineType: n4-standard-4
      - name: workload
        purpose: workload
        machineType: c4a-standard-16
        maxNodes: 12
  byoc:endpoints:
    domain: clickhouse.example.com
    dnsZone: clickhouse-example-com
    certificateEmail: platform@example.com
