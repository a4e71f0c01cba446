# Scrapes every coordinator and every agent of a cluster. The files in targets/ contain their
# addresses. Prometheus reads them again when they change. Copy the cluster's ca.pem next to this file.
global:
  scrape_interval: 15s
  scrape_timeout: 10s
  evaluation_interval: 15s

rule_files:
  - rules/recording.yml
  - rules/alerts.yml

scrape_configs:
  # The metrics port of each coordinator.
  - job_name: sealift-coordinator
    scheme: https
    tls_config: { ca_file: ca.pem }
    file_sd_configs:
      - files: [targets/coordinators*.yml]

  # The management port of each agent. The metrics of agents contain their region.
  - job_name: sealift-region-agent
    scheme: https
    # An agent's address can change, so its certificate contains this name.
    tls_config: { ca_file: ca.pem, server_name: agent.sealift.invalid }
    file_sd_configs:
      - files: [targets/region-agents*.yml]
