# For trials: puts region west of a new cluster on an S3 server, with its keys under Vault. Its agents share no store.
#   ./sealift compose up --s3-vault
# Both servers have no TLS, and Vault's unseal key is in its volume. Use your own servers for real images.

x-server: &server
  restart: unless-stopped
  read_only: true
  # New volumes belong to root.
  user: "0:0"
  init: true
  cap_drop: [ALL]
  # To give the credentials to the agents' user.
  cap_add: [CHOWN]
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: "3" }
  entrypoint: [sh, /start]
  environment: { NO_PROXY: "*", no_proxy: "*" }
  tmpfs: ["/tmp:size=64m"]
  networks: [servers-west]
  healthcheck:
    test: [CMD, test, -e, /tmp/ready]
    interval: 5s
    start_period: 1200s

services:
  s3:
    <<: *server
    image: chrislusf/seaweedfs:4.55
    mem_limit: 1g
    volumes: ["./start-s3:/start:ro", "s3:/state", "s3-credentials:/agents"]

  vault:
    <<: *server
    image: hashicorp/vault:2.2.2
    mem_limit: 512m
    volumes: ["./start-vault:/start:ro", "vault:/state", "vault-token:/agents"]

  agent-west:
    environment:
      SEALIFT_S3_URL: s3://images/west
      SEALIFT_S3_ENDPOINT: http://s3:8333
      SEALIFT_S3_CREDENTIALS_FILE: /run/s3/credentials
      SEALIFT_KEYS_VAULT_URL: http://vault:8200
      SEALIFT_KEYS_VAULT_CLEAR_TEXT: "true"
      SEALIFT_KEYS_VAULT_KEY: transit/west
      SEALIFT_KEYS_VAULT_TOKEN_FILE: /run/vault/token
    volumes:
      # Each agent has its own.
      - /var/lib/sealift/store
      - /var/lib/sealift/keys
      - s3-credentials:/run/s3:ro
      - vault-token:/run/vault:ro
    networks:
      servers-west:
    depends_on:
      s3: { condition: service_healthy }
      vault: { condition: service_healthy }

networks:
  servers-west: { internal: true }

volumes:
  s3:
  s3-credentials:
  vault:
  vault-token:
