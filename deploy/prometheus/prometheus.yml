# Scrapes every coordinator and every agent of a cluster. The files in targets/ contain their
# addresses. Prometheus reads them again when they change.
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
    file_sd_configs:
      - files: [targets/coordinators*.yml]

  # The management port of each agent. The metrics of agents contain their region.
  - job_name: sealift-region-agent
    file_sd_configs:
      - files: [targets/region-agents*.yml]
