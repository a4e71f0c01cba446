# Scrapes the cluster of compose.yaml. --scale changes the number of agents. The rules and alerts are in
# deploy/prometheus.
global:
  scrape_interval: 5s
  scrape_timeout: 4s
  evaluation_interval: 5s

rule_files:
  - rules/recording.yml
  - rules/alerts.yml

scrape_configs:
  - job_name: sealift-coordinator
    scheme: https
    tls_config: { ca_file: tls/ca.pem }
    static_configs:
      - targets: [coordinator-1.edge:9104, coordinator-2.edge:9104]

  # Docker's name service knows all containers of a service. The metrics of agents contain their region.
  - job_name: sealift-region-agent
    scheme: https
    # Prometheus finds them by address. Each certificate also contains this name.
    tls_config: { ca_file: tls/ca.pem, server_name: agent.sealift.invalid }
    dns_sd_configs:
      - names: [agent-north, agent-south, agent-west]
        type: A
        port: 9101
        refresh_interval: 10s
