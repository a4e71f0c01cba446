# host:port of every coordinator's metrics (coordinator.metrics-port).
- targets: [localhost:9104]
