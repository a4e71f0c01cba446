# The documentation site. Build it with build/site, which first copies the pages to docs_dir.
site_name: Sealift
site_description: Distributes VM images to all your sites, encrypted with each site's own key
docs_dir: target/site-pages
site_dir: target/site
# The site then also works from a directory.
use_directory_urls: false
theme:
  name: material
  # Load no fonts from other hosts.
  font: false
  palette: { primary: blue grey, accent: blue }
  features: [navigation.top, search.highlight]
markdown_extensions:
  - toc: { permalink: true }
  - pymdownx.highlight
  - pymdownx.superfences
nav:
  - Overview: README.md
  - All pages: docs/README.md
  - Getting started:
      - docs/reference/limitations.md
      - docs/guides/install.md
      - docs/guides/how-it-works.md
      - docs/guides/tutorial.md
  - Publishing images:
      - docs/guides/files.md
      - docs/guides/versions.md
      - docs/guides/from-ci.md
      - docs/guides/templates.md
      - docs/guides/start-a-vm.md
  - Sites:
      - docs/guides/sites.md
      - docs/guides/s3.md
  - Security:
      - docs/guides/access.md
      - docs/guides/signing.md
      - docs/guides/keys.md
      - SECURITY.md
  - Operations:
      - docs/guides/console.md
      - docs/guides/notifications.md
      - docs/guides/monitoring.md
      - docs/guides/backup.md
      - docs/guides/high-availability.md
      - docs/guides/troubleshooting.md
      - docs/guides/upgrade.md
  - Integrations:
      - docs/guides/containers.md
      - docs/guides/own-kafka.md
      - docs/guides/producers.md
      - docs/guides/clients.md
  - Performance: docs/performance.md
  - Reference:
      - docs/reference/alerts.md
      - docs/reference/ecs-api.md
      - docs/reference/audit-and-traces.md
      - docs/reference/commands.md
      - docs/reference/configuration.md
      - docs/reference/kafka.md
      - docs/reference/metrics.md
      - docs/reference/operations.md
      - docs/reference/rest-operations.md
  - Development:
      - CONTRIBUTING.md
      - ARCHITECTURE.md
      - docs/dev/testing.md
      - docs/dev/formats-and-libraries.md
      - docs/dev/documentation.md
      - docs/dev/releasing.md
      - docs/dev/code-map.md
      - docs/dev/glossary.md
      - docs/dev/promises.md
      - docs/dev/threat-model.md
      - docs/dev/formats.md
      - docs/dev/transfer.md
      - docs/dev/storage.md
      - docs/dev/rest-api.md
      - docs/dev/agent-http.md
      - docs/dev/container-images.md
      - docs/dev/restore.md
      - docs/dev/failures.md
      - docs/dev/templates.md
      - docs/dev/imports.md
      - docs/dev/access.md
      - Reasons for the design:
          - docs/dev/design/cluster.md
          - docs/dev/design/transfer.md
          - docs/dev/design/images.md
          - docs/dev/design/sites.md
          - docs/dev/design/security.md
          - docs/dev/design/recovery.md
          - docs/dev/design/releases.md
  - CHANGELOG.md
