# One department's node. See: xinqiao manual operate/install
name: xinqiao

services:
  node:
    image: localhost/xinqiao
    pull_policy: never
    restart: unless-stopped
    # The node hands over leadership and flushes its ledger before it exits.
    stop_grace_period: 30s
    ports:
      - "7443:7443" # Raft
      - "7444:7444" # requests between nodes
      - "8443:8443" # API, console and metrics
    volumes:
      # A directory of the host, owned by user 65532.
      - ${XINQIAO_CONFIG_DIR:-/etc/xinqiao}:/etc/xinqiao
      - data:/var/lib/xinqiao
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits:
      core: 0
      nofile: 65536

volumes:
  data:
