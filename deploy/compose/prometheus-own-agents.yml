# The agents of SEALIFT_OWN_REGION. prometheus-agents.yml explains the settings.
scrape_configs:
  - job_name: sealift-region-agent
    scheme: https
    tls_config: { ca_file: tls/ca.pem, server_name: agent.sealift.invalid }
    dns_sd_configs:
      - names: [agent]
        type: A
        port: 9101
        refresh_interval: 10s
