# host:port of every coordinator's metrics (coordinator.metrics-port, which is 0 until it is set).
- targets: [localhost:9104]
