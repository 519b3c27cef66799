# A shared VPC of another project, with your own keys and certificate. `byoc preflight` prints the
# roles that its owner must grant in the host project, also those for the load balancers' firewall rules.
config:
  byoc:cloud: gcp
  byoc:name: gcp-shared
  byoc:region: europe-west1
  byoc:project: acme-clickhouse
  byoc:network:
    cidr: 10.62.0.0/22
    podsCidr: 10.62.16.0/20
    servicesCidr: 10.62.32.0/20
    vpc:
      hostProject: acme-network
      name: shared
      subnetwork: clickhouse
      podsRange: clickhouse-pods
      servicesRange: clickhouse-services
  byoc:encryption:
    secretsKey: projects/acme-keys/locations/europe-west1/keyRings/clickhouse/cryptoKeys/secrets
    bucketsKey: projects/acme-keys/locations/europe-west1/keyRings/clickhouse/cryptoKeys/buckets
    volumesKey: projects/acme-keys/locations/europe-west1/keyRings/clickhouse/cryptoKeys/volumes
  byoc:endpoints:
    domain: clickhouse.example.com
    tlsSecret: clickhouse-tls
