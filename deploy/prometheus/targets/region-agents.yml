# host:port of every agent's metrics (agent.management-port).
- targets: [localhost:9101]
