# A Sealift head office, with three example regions: docker compose up --detach --wait
# Two variables, in the environment or in .env, make it a real head office:
#   SEALIFT_PUBLIC_HOST  this machine's name or address for other machines; publishes the API's port
#   SEALIFT_OWN_REGION   the name of the head office's one region, which replaces the examples
# site/compose.yaml runs a region on another machine. See docs/guides/containers.md.
name: sealift

x-common: &common
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: "3" }

# Docker passes the proxy of its config.json to each container. Only the coordinators and the command line call other
# machines, so the other HTTP clients must ignore it, and so must each health check.
x-no-proxy: &no-proxy { NO_PROXY: "*", no_proxy: "*" }

# A first start on two busy cores takes many minutes. A container is healthy as soon as one check passes.
x-health: &health
  interval: 10s
  timeout: 15s
  retries: 12
  start_period: 1200s

x-broker: &broker
  <<: *common
  image: apache/kafka:4.4.0
  command: ["bash", "/etc/sealift/start-kafka"]
  user: "1000:1000"
  mem_limit: 640m
  cpus: 1.5
  stop_grace_period: 30s
  tmpfs:
    # The libraries for zstd and Snappy unpack native code there.
    - /tmp:exec,size=32m
    # The image writes its configuration when it starts.
    - /opt/kafka/config:uid=1000,gid=1000,mode=0750,size=1m
    - /opt/kafka/logs:uid=1000,gid=1000,mode=0750,size=1m
  depends_on:
    init-certificates: { condition: service_completed_successfully }
  healthcheck:
    # Asks the kernel whether port 9092 is open. A connection would log a failed handshake each time.
    test: ["CMD", "grep", "-q", ":2384 [0-9A-F]*:0000 0A", "/proc/net/tcp", "/proc/net/tcp6"]
    <<: *health
    interval: 5s

x-broker-environment: &broker-environment
  CLUSTER_ID: ${SEALIFT_KAFKA_CLUSTER_ID:-U2VhbGlmdENvbXBvc2VfMQ}
  KAFKA_HEAP_OPTS: -Xms256m -Xmx256m
  # Without "-loggc": the image would write up to 1 GB of logs about garbage collection.
  EXTRA_ARGS: -name kafkaServer
  # The same as for our own program. The second compiler starts later: otherwise it takes a third of the start.
  # Key stores in memory need no slow password protection.
  KAFKA_OPTS: >-
    -XX:+ExitOnOutOfMemoryError -XX:Tier4InvocationThreshold=60000 -XX:Tier4CompileThreshold=60000
    -Dkeystore.pkcs12.keyPbeIterationCount=1 ${SEALIFT_JVM_OPTIONS:-}
  # Without a value, the image would open a port for JMX in every network.
  KAFKA_JMX_OPTS: -XX:-UsePerfData
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1.quorum:9093,2@kafka-2.quorum:9093,3@kafka-3.quorum:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: BROKER
  # Every client needs a certificate of the cluster's authority. The access rules decide its rights.
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CLIENT:SSL,CONTROLLER:SSL,BROKER:SSL,HOST:SSL,SITE:SSL
  KAFKA_SSL_ENABLED_PROTOCOLS: TLSv1.3
  KAFKA_SSL_KEYSTORE_TYPE: PEM
  KAFKA_SSL_KEYSTORE_LOCATION: /etc/kafka/secrets/kafka.pem
  KAFKA_SSL_TRUSTSTORE_TYPE: PEM
  KAFKA_SSL_TRUSTSTORE_LOCATION: /etc/kafka/secrets/ca.pem
  KAFKA_SSL_CLIENT_AUTH: required
  KAFKA_SSL_PRINCIPAL_MAPPING_RULES: "RULE:^.*CN=([^,]+).*$$/$$1/"
  KAFKA_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
  KAFKA_SUPER_USERS: User:broker-1;User:broker-2;User:broker-3;User:admin
  # On a busy machine, the default of a minute can end a broker before the others have started.
  KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS: 900000
  KAFKA_LOG_DIRS: /var/lib/kafka/data
  KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_NUM_PARTITIONS: 1
  # The journal's records are larger than Kafka's default allows.
  KAFKA_MESSAGE_MAX_BYTES: 8388608
  KAFKA_REPLICA_FETCH_MAX_BYTES: 8388608
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: 3
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 2
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_NUM_PARTITIONS: 3
  # A coordinator's own setting decides how soon its loss is noticed.
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  KAFKA_GROUP_MIN_SESSION_TIMEOUT_MS: 1000
  KAFKA_GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS: 1000
  KAFKA_GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS: 200
  # An agent is lost after three heartbeats. Their interval must stay at 5 s: docs/dev/design/cluster.md.
  KAFKA_GROUP_SHARE_MIN_SESSION_TIMEOUT_MS: 15000
  KAFKA_GROUP_SHARE_SESSION_TIMEOUT_MS: 15000
  # Each agent is a member of its region's group.
  KAFKA_GROUP_SHARE_MAX_SIZE: 1000
  KAFKA_GROUP_SHARE_MAX_SHARE_SESSIONS: 30000
  # Limits for floods and hostile sites: docs/reference/kafka.md#floods.
  KAFKA_LISTENER_NAME_CLIENT_MAX_CONNECTIONS: 1500
  KAFKA_LISTENER_NAME_HOST_MAX_CONNECTIONS: 200
  KAFKA_LISTENER_NAME_SITE_MAX_CONNECTIONS: 1500
  KAFKA_GROUP_MAX_SIZE: 32
  KAFKA_GROUP_CONSUMER_MAX_SIZE: 32
  KAFKA_MAX_CONNECTIONS_PER_IP: 64
  KAFKA_SOCKET_REQUEST_MAX_BYTES: 9437184
  KAFKA_QUEUED_MAX_REQUEST_BYTES: 67108864
  KAFKA_LOG_RETENTION_CHECK_INTERVAL_MS: 10000
  KAFKA_PRODUCER_ID_EXPIRATION_MS: 150000
  KAFKA_PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS: 10000
  KAFKA_OFFSETS_TOPIC_SEGMENT_BYTES: 16777216
  KAFKA_METADATA_LOG_SEGMENT_BYTES: 16777216
  KAFKA_LOG_CLEANER_DELETE_RETENTION_MS: 120000
  # Small buffers for a small heap. The log cleaner's default would take half of it, in one piece.
  KAFKA_LOG_CLEANER_DEDUPE_BUFFER_SIZE: 4194304
  KAFKA_LOG_CLEANER_IO_BUFFER_SIZE: 262144
  KAFKA_OFFSETS_LOAD_BUFFER_SIZE: 1048576
  KAFKA_TRANSACTION_STATE_LOG_LOAD_BUFFER_SIZE: 1048576
  KAFKA_SHARE_COORDINATOR_LOAD_BUFFER_SIZE: 1048576

x-kafka-servers: &kafka-servers kafka-1:9092,kafka-2:9092,kafka-3:9092

# Settings of the Kafka clients of all roles. Each role has its own certificate at this path.
x-kafka-client: &kafka-client
  SEALIFT_KAFKA_BOOTSTRAP_SERVERS: *kafka-servers
  SEALIFT_KAFKA_CLIENT_SECURITY_PROTOCOL: SSL
  SEALIFT_KAFKA_CLIENT_SSL_KEYSTORE_TYPE: PEM
  SEALIFT_KAFKA_CLIENT_SSL_KEYSTORE_LOCATION: /var/lib/sealift/tls/kafka.pem
  SEALIFT_KAFKA_CLIENT_SSL_TRUSTSTORE_TYPE: PEM
  SEALIFT_KAFKA_CLIENT_SSL_TRUSTSTORE_LOCATION: /var/lib/sealift/tls/ca.pem

x-init: &init
  <<: *common
  image: sealift/coordinator:0.4.0
  # This name on Docker Hub may belong to anybody.
  pull_policy: never
  restart: "no"
  mem_limit: 256m
  cpus: 2
  tmpfs: ["/tmp:exec,size=64m"]
  environment: &init-environment
    JVM_OPTIONS: -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1

x-after-kafka: &after-kafka
  init-kafka: { condition: service_completed_successfully }

x-coordinator: &coordinator
  <<: *common
  image: sealift/coordinator:0.4.0
  pull_policy: never
  mem_limit: 448m
  cpus: 2
  stop_grace_period: 30s
  # The library for signatures unpacks native code there.
  tmpfs: ["/tmp:exec,size=64m"]
  volumes:
    - coordinator:/var/lib/sealift/coordinator
    - audit-coordinator:/var/lib/sealift/audit
    - tls-coordinator:/var/lib/sealift/tls:ro
    # Coordinators sign the certificates of new regions, and renew all certificates.
    - authority:/var/lib/sealift/authority
    - tls-broker-1:/var/lib/sealift/authority/broker-1
    - tls-broker-2:/var/lib/sealift/authority/broker-2
    - tls-broker-3:/var/lib/sealift/authority/broker-3
    - tls-coordinator:/var/lib/sealift/authority/coordinator
    - tls-producer:/var/lib/sealift/authority/producer
    - tls-monitor:/var/lib/sealift/authority/monitor
    - tls-admin:/var/lib/sealift/authority/admin
  depends_on: *after-kafka
  healthcheck:
    test: ["CMD-SHELL", "curl -fsS -o /dev/null --cacert /var/lib/sealift/tls/ca.pem --noproxy '*' https://$$SEALIFT_COORDINATOR_BIND_HOST:8080/health/ready"]
    <<: *health

x-coordinator-environment: &coordinator-environment
  <<: *kafka-client
  JVM_OPTIONS: -Xms128m -Xmx256m -XX:+UseSerialGC ${SEALIFT_JVM_OPTIONS:-}
  SEALIFT_REGIONS: ${SEALIFT_OWN_REGION:-north,south,west}
  SEALIFT_COORDINATOR_TLS_CERTIFICATE: /var/lib/sealift/tls/tls.pem
  SEALIFT_COORDINATOR_TLS_KEY: /var/lib/sealift/tls/tls.key
  SEALIFT_AUTHORITY_DIRECTORY: /var/lib/sealift/authority
  SEALIFT_AUTHORITY_JOIN_URL: &public-url https://${SEALIFT_PUBLIC_HOST:-127.0.0.1}:${SEALIFT_PORT:-${SEALIFT_PORT_1:-8080}}
  SEALIFT_COORDINATOR_TUNNEL_BROKERS: kafka-1.quorum:29091,kafka-2.quorum:29092,kafka-3.quorum:29093
  SEALIFT_COORDINATOR_PROXY_PROTOCOL: "true"
  # For the settings of producers.
  SEALIFT_AUTHORITY_JOIN_KAFKA: 127.0.0.1:${SEALIFT_KAFKA_PORT_1:-9092},127.0.0.1:${SEALIFT_KAFKA_PORT_2:-9093},127.0.0.1:${SEALIFT_KAFKA_PORT_3:-9094}
  # Not published: metrics need no login.
  SEALIFT_COORDINATOR_METRICS_PORT: 9104
  SEALIFT_COORDINATOR_DATA_DIRECTORY: /var/lib/sealift/coordinator
  # A directory: the entry point of the image adds a file name for each process.
  SEALIFT_LOG_AUDIT_FILE: /var/lib/sealift/audit/

x-agent: &agent
  <<: *common
  image: sealift/region-agent:0.4.0
  pull_policy: never
  deploy: { replicas: "${SEALIFT_AGENTS:-1}" }
  mem_limit: 448m
  cpus: 2
  # An agent lets its tasks run for 20 more seconds.
  stop_grace_period: 30s
  # The libraries for encryption and compression unpack native code there.
  tmpfs: ["/tmp:exec,size=64m"]
  depends_on: *after-kafka
  healthcheck:
    # By the name in its certificate, at any of its addresses.
    test: ["CMD-SHELL", "curl -fsS -o /dev/null --cacert /var/lib/sealift/tls/ca.pem --noproxy '*' --resolve agent.sealift.invalid:9101:$$(hostname -I | xargs | tr ' ' ,) https://agent.sealift.invalid:9101/health/ready"]
    <<: *health

x-agent-environment: &agent-environment
  <<: [*kafka-client, *no-proxy]
  JVM_OPTIONS: -Xms128m -Xmx192m -XX:MaxDirectMemorySize=96m -XX:+UseSerialGC ${SEALIFT_JVM_OPTIONS:-}
  SEALIFT_AGENT_MANAGEMENT_CERTIFICATE: /var/lib/sealift/tls/tls.pem
  SEALIFT_AGENT_MANAGEMENT_KEY: /var/lib/sealift/tls/tls.key
  SEALIFT_AGENT_BIND_HOST: 0.0.0.0
  # Blocks to and from other machines pass through the coordinators' tunnels.
  SEALIFT_AGENT_HEAD_OFFICE: https://api.edge:8080
  # Only in the region's network, which Prometheus has joined, too.
  SEALIFT_AGENT_MANAGEMENT_BIND_HOST: agents.region
  SEALIFT_AGENT_MANAGEMENT_PORT: 9101
  SEALIFT_AGENT_CONTROL_PORT: 9102
  SEALIFT_AGENT_BLOCK_PORT: 9103
  SEALIFT_AGENT_STORE_DIRECTORY: /var/lib/sealift/store
  SEALIFT_AGENT_KEY_RING_DIRECTORY: /var/lib/sealift/keys
  SEALIFT_KEYS_PASSWORD_FILE: &password-file /var/lib/sealift/password/password
  # For the entry point of the image.
  MOVE_PASSWORD_FROM: /var/lib/sealift/keys/password
  MOVE_PASSWORD_TO: *password-file
  SEALIFT_LOG_AUDIT_FILE: /var/lib/sealift/audit/

services:
  # Only builds the agents' image, as init-certificates builds the other one. Two builds of one name can collide.
  image-of-agents:
    image: sealift/region-agent:0.4.0
    pull_policy: never
    build:
      context: ../..
      dockerfile: deploy/images/Dockerfile
      target: region-agent
    network_mode: none
    deploy: { replicas: 0 }

  # Creates the cluster's authority, and a certificate for each role in its own volume.
  # Existing certificates stay.
  init-certificates:
    <<: *init
    extends: { file: variants.yaml, service: "agent-certificates${SEALIFT_OWN_REGION:+-of-own-region}" }
    build:
      context: ../..
      dockerfile: deploy/images/Dockerfile
      target: coordinator
    network_mode: none
    environment:
      <<: *init-environment
      # For ./restore.
      SEALIFT_AUTHORITY_DIRECTORY: /var/lib/sealift/authority
    command:
      - init
      - certificates
      - --dir=/var/lib/sealift/authority
      - --regions=${SEALIFT_OWN_REGION:-north,south,west}
      - --host=broker-1=kafka-1,kafka-1.quorum,localhost,127.0.0.1
      - --host=broker-2=kafka-2,kafka-2.quorum,localhost,127.0.0.1
      - --host=broker-3=kafka-3,kafka-3.quorum,localhost,127.0.0.1
      - --host=coordinator=api.edge,coordinator-1.edge,coordinator-2.edge,localhost,127.0.0.1${SEALIFT_PUBLIC_HOST:+,}${SEALIFT_PUBLIC_HOST:-}
      # Use --rotate=NAME for a new certificate.
      - ${SEALIFT_CERTIFICATES:---days=365}
    volumes:
      - authority:/var/lib/sealift/authority
      - tls-broker-1:/var/lib/sealift/authority/broker-1
      - tls-broker-2:/var/lib/sealift/authority/broker-2
      - tls-broker-3:/var/lib/sealift/authority/broker-3
      - tls-coordinator:/var/lib/sealift/authority/coordinator
      - tls-producer:/var/lib/sealift/authority/producer
      - tls-monitor:/var/lib/sealift/authority/monitor
      - tls-admin:/var/lib/sealift/authority/admin

  # Creates the topics and the access rules.
  init-kafka:
    <<: *init
    command:
      - init
      - kafka
      - --bootstrap-servers=kafka-1:9092,kafka-2:9092,kafka-3:9092
      - --admin-config=/etc/sealift/admin.properties
      - --regions=${SEALIFT_OWN_REGION:-north,south,west}
    volumes:
      - ./admin.properties:/etc/sealift/admin.properties:ro
      - tls-admin:/var/lib/sealift/tls:ro
    networks: [quorum]
    depends_on:
      kafka-1: { condition: service_healthy }
      kafka-2: { condition: service_healthy }
      kafka-3: { condition: service_healthy }

  kafka-1:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 1
      # Brokers talk to each other in a separate network. HOST is for the producers on this machine.
      # SITE is for the coordinators' tunnels: each remote site serves this port on its own localhost.
      KAFKA_LISTENERS: CLIENT://:9092,CONTROLLER://kafka-1.quorum:9093,BROKER://kafka-1.quorum:9094,HOST://kafka-1.producers:9095,SITE://kafka-1.quorum:29091
      KAFKA_ADVERTISED_LISTENERS: CLIENT://kafka-1:9092,BROKER://kafka-1.quorum:9094,HOST://127.0.0.1:${SEALIFT_KAFKA_PORT_1:-9092},SITE://localhost:29091
    ports: ["127.0.0.1:${SEALIFT_KAFKA_PORT_1:-9092}:9095"]
    volumes:
      - kafka-1:/var/lib/kafka/data
      - tls-broker-1:/etc/kafka/secrets:ro
      - ./start-kafka:/etc/sealift/start-kafka:ro
      - ./kafka-log4j2.yaml:/mnt/shared/config/log4j2.yaml:ro
    networks:
      quorum: { aliases: [kafka-1.quorum] }
      producers: { aliases: [kafka-1.producers] }
      region-north:
      region-south:
      region-west:
      region:

  kafka-2:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: CLIENT://:9092,CONTROLLER://kafka-2.quorum:9093,BROKER://kafka-2.quorum:9094,HOST://kafka-2.producers:9095,SITE://kafka-2.quorum:29092
      KAFKA_ADVERTISED_LISTENERS: CLIENT://kafka-2:9092,BROKER://kafka-2.quorum:9094,HOST://127.0.0.1:${SEALIFT_KAFKA_PORT_2:-9093},SITE://localhost:29092
    ports: ["127.0.0.1:${SEALIFT_KAFKA_PORT_2:-9093}:9095"]
    volumes:
      - kafka-2:/var/lib/kafka/data
      - tls-broker-2:/etc/kafka/secrets:ro
      - ./start-kafka:/etc/sealift/start-kafka:ro
      - ./kafka-log4j2.yaml:/mnt/shared/config/log4j2.yaml:ro
    networks:
      quorum: { aliases: [kafka-2.quorum] }
      producers: { aliases: [kafka-2.producers] }
      region-north:
      region-south:
      region-west:
      region:

  kafka-3:
    <<: *broker
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: CLIENT://:9092,CONTROLLER://kafka-3.quorum:9093,BROKER://kafka-3.quorum:9094,HOST://kafka-3.producers:9095,SITE://kafka-3.quorum:29093
      KAFKA_ADVERTISED_LISTENERS: CLIENT://kafka-3:9092,BROKER://kafka-3.quorum:9094,HOST://127.0.0.1:${SEALIFT_KAFKA_PORT_3:-9094},SITE://localhost:29093
    ports: ["127.0.0.1:${SEALIFT_KAFKA_PORT_3:-9094}:9095"]
    volumes:
      - kafka-3:/var/lib/kafka/data
      - tls-broker-3:/etc/kafka/secrets:ro
      - ./start-kafka:/etc/sealift/start-kafka:ro
      - ./kafka-log4j2.yaml:/mnt/shared/config/log4j2.yaml:ro
    networks:
      quorum: { aliases: [kafka-3.quorum] }
      producers: { aliases: [kafka-3.producers] }
      region-north:
      region-south:
      region-west:
      region:

  # One of them decides, and the other is on standby. Either can serve requests.
  coordinator-1:
    <<: *coordinator
    environment:
      <<: *coordinator-environment
      SEALIFT_COORDINATOR_ID: coordinator-1
      # Agents are on the backbone, and reach the API only through the proxy.
      SEALIFT_COORDINATOR_BIND_HOST: coordinator-1.edge
      SEALIFT_COORDINATOR_METRICS_BIND_HOST: coordinator-1.edge
    networks:
      quorum:
      backbone:
      edge: { aliases: [coordinator-1.edge] }

  coordinator-2:
    <<: *coordinator
    environment:
      <<: *coordinator-environment
      SEALIFT_COORDINATOR_ID: coordinator-2
      SEALIFT_COORDINATOR_BIND_HOST: coordinator-2.edge
      SEALIFT_COORDINATOR_METRICS_BIND_HOST: coordinator-2.edge
    networks:
      quorum:
      backbone:
      edge: { aliases: [coordinator-2.edge] }

  # The one address of the API. It passes TLS on, so it sees no secret.
  proxy:
    <<: *common
    extends: { file: variants.yaml, service: "api-port${SEALIFT_PUBLIC_HOST:+-public}" }
    image: haproxy:3.0.26
    user: "99:99"
    mem_limit: 256m
    cpus: 1
    # The image's own signal would wait for the sites' tunnels, which never end.
    stop_signal: SIGTERM
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    networks:
      edge: { aliases: [api.edge, proxy.edge] }
      backbone: { aliases: [api.edge] }
    # Until its first check, HAProxy counts a coordinator as ready. One that fails to start does not stop the proxy.
    depends_on:
      coordinator-1: { condition: service_healthy, required: false }
      coordinator-2: { condition: service_healthy, required: false }
    healthcheck:
      # The image has neither curl nor wget.
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8404 && printf 'GET /ready HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q ' 200 ' <&3"]
      <<: *health
      interval: 5s

  # The region of SEALIFT_OWN_REGION.
  agent:
    <<: *agent
    extends: { file: variants.yaml, service: "own-agent${SEALIFT_OWN_REGION:+-used}" }
    environment: { <<: *agent-environment, SEALIFT_AGENT_REGION: "${SEALIFT_OWN_REGION:-}" }
    volumes:
      - store:/var/lib/sealift/store
      - keys:/var/lib/sealift/keys
      - password:/var/lib/sealift/password
      - audit:/var/lib/sealift/audit
      - tls-agent:/var/lib/sealift/tls
    networks:
      region: { aliases: [agents.region] }
      backbone:

  agent-north:
    <<: *agent
    extends: { file: variants.yaml, service: "example-agent${SEALIFT_OWN_REGION:+-unused}" }
    environment: { <<: *agent-environment, SEALIFT_AGENT_REGION: north }
    volumes:
      - store-north:/var/lib/sealift/store
      - keys-north:/var/lib/sealift/keys
      - password-north:/var/lib/sealift/password
      - audit-north:/var/lib/sealift/audit
      - tls-agent-north:/var/lib/sealift/tls
    networks:
      region-north: { aliases: [agents.region] }
      backbone:

  agent-south:
    <<: *agent
    extends: { file: variants.yaml, service: "example-agent${SEALIFT_OWN_REGION:+-unused}" }
    environment: { <<: *agent-environment, SEALIFT_AGENT_REGION: south }
    volumes:
      - store-south:/var/lib/sealift/store
      - keys-south:/var/lib/sealift/keys
      - password-south:/var/lib/sealift/password
      - audit-south:/var/lib/sealift/audit
      - tls-agent-south:/var/lib/sealift/tls
    networks:
      region-south: { aliases: [agents.region] }
      backbone:

  agent-west:
    <<: *agent
    extends: { file: variants.yaml, service: "example-agent${SEALIFT_OWN_REGION:+-unused}" }
    environment: { <<: *agent-environment, SEALIFT_AGENT_REGION: west }
    volumes:
      - store-west:/var/lib/sealift/store
      - keys-west:/var/lib/sealift/keys
      - password-west:/var/lib/sealift/password
      - audit-west:/var/lib/sealift/audit
      - tls-agent-west:/var/lib/sealift/tls
    networks:
      region-west: { aliases: [agents.region] }
      backbone:

  # Creates the password of Prometheus and Grafana, and saves it as client/monitoring.password.
  init-monitoring-password:
    <<: *init
    entrypoint: [bash, /etc/sealift/start-monitoring-password]
    # Three users get a file each.
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE, SETGID, SETUID]
    network_mode: none
    volumes:
      - ./start-monitoring-password:/etc/sealift/start-monitoring-password:ro
      - ../prometheus/create-password:/etc/sealift/create-password:ro
      - monitoring-password:/monitoring
      - ${SEALIFT_CLIENT:-./client}:/client
    depends_on:
      # It builds the image.
      init-certificates: { condition: service_completed_successfully }

  prometheus:
    <<: *common
    image: prom/prometheus:v3.13.5
    user: "65534:65534"
    mem_limit: 256m
    cpus: 0.5
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d
      # Without TLS, so only in a network with Grafana.
      - --web.listen-address=prometheus.dashboards:9090
      - --web.config.file=/etc/prometheus/login/web.yml
    volumes:
      - monitoring-password:/etc/prometheus/login:ro
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus-${SEALIFT_OWN_REGION:+own-}agents.yml:/etc/prometheus/agents.yml:ro
      - ../prometheus/rules:/etc/prometheus/rules:ro
      - tls-monitor:/etc/prometheus/tls:ro
      - prometheus:/prometheus
    networks:
      region-north:
      region-south:
      region-west:
      region:
      edge:
      # Docker publishes ports in the first external network, in the order of names.
      dashboards: { aliases: [prometheus.dashboards] }
    depends_on: &after-password
      init-monitoring-password: { condition: service_completed_successfully }
    ports: ["127.0.0.1:${SEALIFT_PROMETHEUS_PORT:-9090}:9090"]
    healthcheck:
      # Expects a refusal, because each user of this machine could read a password in the check's arguments.
      test: ["CMD-SHELL", "wget -Y off -q -O /dev/null http://prometheus.dashboards:9090/-/ready 2>&1 | grep -q ' 401 '"]
      <<: *health

  grafana:
    <<: *common
    image: grafana/grafana:13.3.1
    user: "472:0"
    mem_limit: 768m
    cpus: 0.5
    tmpfs: ["/tmp:size=16m"]
    environment:
      <<: *no-proxy
      SEALIFT_PROMETHEUS_URL: http://prometheus.dashboards:9090
      SEALIFT_DASHBOARDS: /etc/sealift/dashboards
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/sealift/dashboards/cluster-overview.json
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
      # Grafana reads the file, and stops if it cannot. It creates the user "admin" in each database without users.
      GF_SECURITY_ADMIN_PASSWORD: &monitoring-password $$__file{/etc/sealift/login/password}
      SEALIFT_PROMETHEUS_PASSWORD: *monitoring-password
      GF_USERS_LOGIN_HINT: admin
      GF_USERS_PASSWORD_HINT: in client/monitoring.password
      # Grafana's own metrics would need no login.
      GF_METRICS_ENABLED: "false"
    depends_on: *after-password
    volumes:
      - monitoring-password:/etc/sealift/login:ro
      - ../grafana/provisioning:/etc/grafana/provisioning:ro
      - ../grafana/dashboards:/etc/sealift/dashboards:ro
      - grafana:/var/lib/grafana
    networks: [dashboards]
    ports: ["127.0.0.1:${SEALIFT_GRAFANA_PORT:-3000}:3000"]
    healthcheck:
      test: ["CMD", "wget", "-Y", "off", "-q", "-O", "/dev/null", "http://localhost:3000/api/health"]
      <<: *health

  # The command line: docker compose run --rm sealift image list.
  sealift:
    <<: *common
    image: sealift/coordinator:0.4.0
    pull_policy: never
    profiles: [command-line]
    # The script takes the login, gives up these rights, and becomes the owner of ./files.
    entrypoint: ["bash", "/etc/sealift/start-command-line"]
    command: [help]
    user: "0:0"
    cap_add: [DAC_OVERRIDE, SETGID, SETPCAP, SETUID]
    restart: "no"
    mem_limit: 512m
    cpus: 2
    environment:
      # With the second compiler: TLS encrypts whole disks, and only this compiler uses the processor's AES instructions.
      JVM_OPTIONS: -Xmx256m -XX:+UseSerialGC
      SEALIFT_ENDPOINT: https://api.edge:8080
      SEALIFT_COMMAND: ${SEALIFT_COMMAND:-docker compose run --rm sealift}
      SEALIFT_CONSOLE: *public-url
      # Those of the caller. Without them, the command acts as the administrator.
      SEALIFT_LOGIN:
      SEALIFT_ACCESS_KEY_ID:
      SEALIFT_ACCESS_KEY_SECRET:
      # The next container continues an interrupted download.
      XDG_CACHE_HOME: /files/.cache
    working_dir: /files
    volumes:
      - ./start-command-line:/etc/sealift/start-command-line:ro
      # Only root can enter /root, and only user 1000 this volume. So after the script, nobody can read it.
      - coordinator:/root/coordinator:ro
      - tls-monitor:/root/tls:ro
      - ${SEALIFT_FILES:-./files}:/files
      # Unpacked and converted disks do not fit into memory. "run --rm" deletes this volume.
      - /tmp
    # Transfers disks directly to and from the agents.
    networks: [edge, backbone]

# An agent reaches Kafka in its region's network. On the backbone, it reaches the agents of other regions and the proxy.
# Only the coordinators, the command line and containers with published ports are in an external network. Ports are
# published on 127.0.0.1, except that of the API if there is a public host. Kafka, the API and the management ports use
# TLS. Prometheus and Grafana use none, but ask for a password and share a separate network.
networks:
  quorum: { internal: true }
  region: { internal: true }
  region-north: { internal: true }
  region-south: { internal: true }
  region-west: { internal: true }
  backbone: { internal: true }
  dashboards:
  edge:
  producers:

volumes:
  kafka-1:
  kafka-2:
  kafka-3:
  coordinator:
  store:
  store-north:
  store-south:
  store-west:
  keys:
  keys-north:
  keys-south:
  keys-west:
  # The passwords of the key rings.
  password:
  password-north:
  password-south:
  password-west:
  audit-coordinator:
  audit:
  audit-north:
  audit-south:
  audit-west:
  authority:
  tls-broker-1:
  tls-broker-2:
  tls-broker-3:
  tls-coordinator:
  tls-agent:
  tls-agent-north:
  tls-agent-south:
  tls-agent-west:
  tls-producer:
  tls-monitor:
  tls-admin:
  monitoring-password:
  prometheus:
  grafana:
