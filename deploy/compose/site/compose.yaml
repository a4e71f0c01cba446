# A region on another machine than the head office. It needs no open port, so it also works behind NAT.
#   docker compose run --rm sealift join https://HOST:8080 --token TOKEN     # the line of "region add"
#   docker compose up --detach --wait
name: sealift-site

x-common: &common
  image: sealift/region-agent:0.4.0
  # This name on Docker Hub may belong to anybody.
  pull_policy: never
  build:
    context: ../../..
    dockerfile: deploy/images/Dockerfile
    target: region-agent
  # The site's hosts reach the agent at this machine's own addresses, which stay the same when the container is replaced.
  network_mode: host
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 512m

# For the entry point of the image. The volume "password" hides a password that release 0.3.0 has left in "site", so
# both services mount "site" a second time.
x-move-password: &move-password
  MOVE_PASSWORD_FROM: /mnt/site/key-ring/password
  MOVE_PASSWORD_TO: /var/lib/sealift/site/key-ring/password

services:
  agent:
    <<: *common
    command: [region-agent, --config, /var/lib/sealift/site/region-agent.properties]
    restart: unless-stopped
    # An agent lets its tasks run for 20 more seconds.
    stop_grace_period: 30s
    environment:
      <<: *move-password
      JVM_OPTIONS: -Xms128m -Xmx192m -XX:MaxDirectMemorySize=96m -XX:+UseSerialGC ${SEALIFT_JVM_OPTIONS:-}
    # The libraries for encryption and compression unpack native code there.
    tmpfs: ["/tmp:exec,size=64m"]
    volumes:
      - site:/var/lib/sealift/site
      - password:/var/lib/sealift/site/key-ring
      - site:/mnt/site
    logging:
      driver: json-file
      options: { max-size: 10m, max-file: "3" }
    healthcheck:
      test:
        - CMD-SHELL
        - >-
          curl -fsS -o /dev/null --cacert site/tls/agent/ca.pem --noproxy '*' --connect-to ::127.0.0.1:
          https://agent.sealift.invalid:$$(sed -n 's/^agent.management-port = //p' site/region-agent.properties)/health/ready
      interval: 10s
      timeout: 15s
      retries: 6
      start_period: 300s

  # The command line, with the login that "join" has saved: docker compose run --rm sealift image list.
  sealift:
    <<: *common
    profiles: [command-line]
    # The script chooses the user, and gives up these rights.
    entrypoint: [bash, /etc/sealift/start-command-line]
    command: [help]
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE, SETGID, SETPCAP, SETUID]
    environment:
      <<: *move-password
      JVM_OPTIONS: -Xmx256m -XX:+UseSerialGC
      SEALIFT_COMMAND: docker compose run --rm sealift
      # Those of the caller.
      SEALIFT_LOGIN:
      HTTPS_PROXY:
      NO_PROXY:
    working_dir: /files
    volumes:
      - ./start-command-line:/etc/sealift/start-command-line:ro
      - site:/var/lib/sealift/site
      - password:/var/lib/sealift/site/key-ring
      - site:/mnt/site
      - login:/login
      - ${SEALIFT_FILES:-../files}:/files
      # Unpacked and converted disks do not fit into memory. "run --rm" deletes this volume.
      - /tmp

volumes:
  # The settings, the certificate, the key ring and the store.
  site:
  # The key ring's password.
  password:
  # The agent cannot read the login.
  login:
