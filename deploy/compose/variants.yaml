# The parts of compose.yaml that depend on whether a variable is set. Compose has no conditions, so a service there
# extends one of two services here, and the variable chooses the name.
services:
  # SEALIFT_PUBLIC_HOST. SEALIFT_PORT_1 is the name that SEALIFT_PORT had in release 0.2.0.
  api-port:
    ports: ["127.0.0.1:${SEALIFT_PORT:-${SEALIFT_PORT_1:-8080}}:8080"]
  api-port-public:
    ports: ["${SEALIFT_PORT:-${SEALIFT_PORT_1:-8080}}:8080"]

  # SEALIFT_OWN_REGION. A service with a profile does not start.
  example-agent: {}
  example-agent-unused:
    profiles: [example-regions]

  own-agent:
    profiles: [own-region]
  own-agent-used: {}

  agent-certificates:
    volumes:
      - tls-agent-north:/var/lib/sealift/authority/agent-north
      - tls-agent-south:/var/lib/sealift/authority/agent-south
      - tls-agent-west:/var/lib/sealift/authority/agent-west
  agent-certificates-of-own-region:
    volumes:
      - tls-agent:/var/lib/sealift/authority/agent-${SEALIFT_OWN_REGION:-}
      # A new volume gets its owner from a directory of the image, which cannot know the region's name.
      - tls-agent:/var/lib/sealift/tls
