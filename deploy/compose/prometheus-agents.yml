# The agents of the example regions.
scrape_configs:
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
