# A single shard of three durable nodes behind a proxy on 127.0.0.1:6379. It needs SLOTMESH_PASSWORD and SLOTMESH_SECRET; see docs/kubernetes.md.
name: slotmesh

x-container: &container
  image: ${SLOTMESH_IMAGE:-slotmesh}
  # You build the image. Docker Hub is not asked for one of that name.
  pull_policy: never
  restart: unless-stopped
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-login: &login
  REDISCLI_AUTH: ${SLOTMESH_PASSWORD:?set it to the password}

x-environment: &environment
  <<: *login
  SLOTMESH_MACHINE: docker-host
  SLOTMESH_TOOL_FLAGS: --secret-file /run/secrets/bus

x-health: &health
  interval: 10s
  timeout: 10s
  start_period: 5m

x-node: &node
  <<: *container
  # Without SLOTMESH_MEMORY there is no limit, and maxmemory is 1gb.
  mem_limit: ${SLOTMESH_MEMORY:-0}
  # Only SLOTMESH_PRESET or SLOTMESH_MEMORY brings a preset, because its limits would surprise an installation without them.
  command: >-
    slotmesh-container start
    --slotmesh-join node1:6379,node2:6379,node3:6379
    --slotmesh-preset ${SLOTMESH_PRESET:-none
    --slotmesh-single-shard yes --slotmesh-shards 1 --slotmesh-replicas 2 --slotmesh-durable yes --slotmesh-durable-eviction yes
    --appendonly yes --appendfsync always --cluster-node-timeout 3000 --repl-diskless-sync-delay 0
    --slotmesh-memory-limit ${SLOTMESH_MEMORY:-0 --maxmemory 1gb} ${SLOTMESH_MEMORY:+--slotmesh-preset store}}
    ${SLOTMESH_PRESET:+--slotmesh-memory-limit ${SLOTMESH_MEMORY:-1792mb}}
    --slotmesh-secret-file /run/secrets/bus --cluster-sync-users yes
    ${SLOTMESH_READ_LEASE:+--slotmesh-read-lease} ${SLOTMESH_READ_LEASE:-}
    ${SLOTMESH_MAXMEMORY:+--slotmesh-memory-limit 0 --repl-backlog-size 64mb --maxmemory} ${SLOTMESH_MAXMEMORY:-}
  working_dir: /var/lib/slotmesh
  secrets: [bus]
  # For the failover, and for the last save.
  stop_grace_period: 2m
  healthcheck:
    <<: *health
    test: [CMD, slotmesh-container, ready]

services:
  node1:
    <<: *node
    environment: { <<: *environment, SLOTMESH_HOSTNAME: node1 }
    volumes: ["node1:/var/lib/slotmesh"]
  node2:
    <<: *node
    environment: { <<: *environment, SLOTMESH_HOSTNAME: node2 }
    volumes: ["node2:/var/lib/slotmesh"]
  node3:
    <<: *node
    environment: { <<: *environment, SLOTMESH_HOSTNAME: node3 }
    volumes: ["node3:/var/lib/slotmesh"]
  proxy:
    <<: *container
    command: >-
      slotmesh-container tool proxy --cluster node1:6379,node2:6379,node3:6379
      --bind 0.0.0.0 --port 6379 --pass-login yes
    environment: *login
    ports: ["${SLOTMESH_LISTEN:-127.0.0.1:6379}:6379"]
    depends_on: [node1, node2, node3]
    healthcheck:
      <<: *health
      test: [CMD, slotmesh-container, tool, cli, exists, health]
  backup:
    <<: *container
    profiles: [backup]
    command: >-
      slotmesh-container tool backup node1:6379,node2:6379,node3:6379 backups
      --every ${SLOTMESH_BACKUP_EVERY:-1d} --keep ${SLOTMESH_BACKUP_KEEP:-7} --metrics-port 9121 --bind 0.0.0.0
    environment: *environment
    working_dir: /var/lib/slotmesh
    secrets: [bus]
    volumes: ["backup:/var/lib/slotmesh"]
    depends_on: [node1, node2, node3]
    healthcheck: { disable: true }

secrets:
  bus:
    environment: SLOTMESH_SECRET

volumes:
  backup:
  node1:
  node2:
  node3:
