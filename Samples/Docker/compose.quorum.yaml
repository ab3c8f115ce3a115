# Three servers that elect their leader themselves, without sentinels of their own, and acknowledge a write when two of them have it:
#
#   docker compose -f Samples/Docker/compose.quorum.yaml up --build
#   docker compose -f Samples/Docker/compose.quorum.yaml kill redis-0
name: tern-quorum

x-server: &server
  image: ${TERN_IMAGE:-tern}
  # redis-0 builds the image. Several builds of one tag would collide.
  pull_policy: never
  stop_grace_period: 30s

services:
  redis-0:
    <<: *server
    pull_policy: missing
    build: &build
      context: ../..
      dockerfile: Samples/Docker/Dockerfile
    command: tern-server /etc/redis/redis.conf --tern-member redis-0:6379
    volumes: ["./quorum:/etc/redis:ro", "redis-0:/data"]
  redis-1:
    <<: *server
    command: tern-server /etc/redis/redis.conf --tern-member redis-1:6379
    volumes: ["./quorum:/etc/redis:ro", "redis-1:/data"]
  redis-2:
    <<: *server
    command: tern-server /etc/redis/redis.conf --tern-member redis-2:6379
    volumes: ["./quorum:/etc/redis:ro", "redis-2:/data"]
  counter:
    image: ${TERN_IMAGE:-tern}-counter
    build:
      <<: *build
      target: counter
    command: --sentinels redis-0:26379,redis-1:26379,redis-2:26379 --password password --sentinel-password password
    restart: unless-stopped

volumes:
  redis-0:
  redis-1:
  redis-2:
