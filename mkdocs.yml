# `make docs` builds the site into build/site, and `.venv/bin/mkdocs serve` shows it.
# Paths in `nav` begin at the repository's root: see docs/site_layout.py.
site_name: ClickHouse BYOC
site_dir: build/site
use_directory_urls: false
strict: true
hooks: [docs/site_layout.py]
watch: [README.md, CONTRIBUTING.md]
exclude_docs: |
  site_layout.py
  __pycache__/
not_in_nav: |
  /docs/decisions/0*.md
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false # so that a page loads nothing from other hosts
  features: [content.code.copy, navigation.sections, navigation.tabs, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: black}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: black}
extra_css: [docs/site.css]

plugins:
  - search: # finds the parts of a key such as byoc:retention.backupDays
      separator: '[\s\-,:=()\[\]"`/]+|\.(?!\d)'

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - sane_lists
  - toc: {permalink: true, toc_depth: 3}

nav:
  - Home: README.md
  - Getting started:
      - All pages: docs/README.md
      - First deployment on AWS: docs/first-deployment.md
      - First deployment on Google Cloud: docs/first-deployment-gcp.md
      - First deployment on Azure: docs/first-deployment-azure.md
      - A trial on kind: docs/kind.md
      - An existing Kubernetes cluster: docs/kubernetes.md
      - The library: docs/library.md
      - Single components: docs/components.md
      - Verifying a deployment: docs/verify.md
      - Everyday commands: docs/operating.md
      - What has run against what: docs/what-has-run.md
  - Tasks:
      - Deploy:
          - Preflight: docs/preflight.md
          - A company's account: docs/company-accounts.md
          - Network: docs/network.md
          - TLS: docs/tls.md
          - Container images: docs/images.md
          - Node autoscaling: docs/node-autoscaling.md
          - Pipelines: docs/ci.md
          - Policy settings: docs/policy-settings.md
          - Drift and teardown: docs/drift-and-teardown.md
      - Query:
          - Warehouses and services: docs/warehouses.md
          - Warehouses as code: docs/as-code.md
          - SQL from the command line: docs/sql.md
          - Clients and tools: docs/clients.md
          - Translated statements: docs/translation.md
          - The MySQL interface: docs/mysql.md
          - Database users: docs/users.md
          - Slow and running queries: docs/queries.md
          - Server configuration: docs/server-configuration.md
      - Load data:
          - Pipes: docs/pipes.md
          - Pipes from PostgreSQL: docs/postgres-pipes.md
          - Import: docs/import.md
          - Your own buckets: docs/own-buckets.md
          - Destinations: docs/destinations.md
      - Scale and save:
          - Resizing: docs/resizing.md
          - Routing: docs/routing.md
          - Autoscaling: docs/autoscaling.md
          - Sleeping services: docs/idling.md
          - Seeding: docs/seeding.md
          - Performance: docs/performance.md
          - Costs: docs/costs.md
      - Maintain:
          - Backups: docs/backups.md
          - Restoring a database: docs/restoring-a-database.md
          - Stored objects and garbage: docs/storage.md
          - Keeper: docs/keeper.md
          - Upgrading ClickHouse: docs/upgrades.md
          - Upgrading Kubernetes: docs/kubernetes-upgrades.md
          - Upgrading the product: docs/upgrading-the-product.md
      - Monitor:
          - Monitoring: docs/monitoring.md
          - Metrics of services: docs/service-metrics.md
          - Logs: docs/logs.md
      - Secure:
          - Keys and buckets: docs/keys-and-buckets.md
          - Time-limited access: docs/access-requests.md
          - Tailscale: docs/tailscale.md
      - Offer it to others:
          - The control plane: docs/control-plane.md
          - Roles and members: docs/roles.md
          - The console: docs/console.md
          - Deployments through the API: docs/provisioning.md
          - Services through the API: docs/services-api.md
          - Pipes through the API: docs/clickpipes-api.md
  - Concepts:
      - Architecture: docs/architecture.md
      - Security: docs/security.md
      - Data that leaves the account: docs/data-flows.md
      - What the controller destroys: docs/data-safety.md
      - Pull requests that policies stop: docs/security/bad-pull-requests.md
      - Glossary: docs/glossary.md
      - Decisions: docs/decisions/README.md
  - Runbooks:
      - Troubleshooting: docs/troubleshooting.md
      - Alerts: docs/alerts.md
      - Unhealthy replicas and tables: docs/replica-health.md
      - Disaster recovery: docs/disaster-recovery.md
  - Reference:
      - Configuration: docs/configuration.md
      - Example stack files: examples/README.md
      - Command line: docs/cli.md
      - Kubernetes objects: docs/objects.md
      - Rare cases of clients: docs/clients-reference.md
      - Rare cases of backups: docs/backups-reference.md
      - Rare cases of resizing: docs/resizing-reference.md
      - Policies: docs/policies.md
      - Permissions: docs/security/permissions.md
      - Benchmarks: benchmarks/README.md
      - The local cloud: local/README.md
  - Development:
      - Contributing: CONTRIBUTING.md
      - Recipes for changes: docs/development/recipes.md
      - Testing: docs/development/testing.md
      - The embedded engine: docs/development/embedded-engine.md
      - Releasing: docs/development/releasing.md
