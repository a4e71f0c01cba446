# Scrapes the cluster of compose.yaml. The rules and alerts are in deploy/prometheus.
global:
  scrape_interval: 5s
  scrape_timeout: 4s
  evaluation_interval: 5s

rule_files:
  - rules/recording.yml
  - rules/alerts.yml

# prometheus-agents.yml, or prometheus-own-agents.yml with SEALIFT_OWN_REGION.
scrape_config_files: [agents.yml]

scrape_configs:
  - job_name: sealift-coordinator
    scheme: https
    tls_config: { ca_file: tls/ca.pem }
    static_configs:
      - targets: [coordinator-1.edge:9104, coordinator-2.edge:9104]
  - job_name: sealift-proxy
    static_configs:
      - targets: [proxy.edge:8405]
