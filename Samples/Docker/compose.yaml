# Three servers, three sentinels, and a client that counts, as in Redis's documentation:
#
#   docker compose -f Samples/Docker/compose.yaml up --build
#   docker compose -f Samples/Docker/compose.yaml kill redis-0
#
# The first build takes some minutes. The configuration folders are read-only; the sentinels keep their state in /data.
name: tern

x-server: &server
  image: ${TERN_IMAGE:-tern}
  # redis-0 builds the image. Several builds of one tag would collide.
  pull_policy: never
  # A large dataset takes a while to be saved.
  stop_grace_period: 1m

services:
  redis-0:
    <<: *server
    pull_policy: missing
    build: &build
      context: ../..
      dockerfile: Samples/Docker/Dockerfile
    command: redis-server /etc/redis/redis.conf
    volumes: ["./redis-0:/etc/redis:ro", "redis-0:/data"]
  redis-1:
    <<: *server
    command: redis-server /etc/redis/redis.conf
    volumes: ["./redis-1:/etc/redis:ro", "redis-1:/data"]
  redis-2:
    <<: *server
    command: redis-server /etc/redis/redis.conf
    volumes: ["./redis-2:/etc/redis:ro", "redis-2:/data"]
  sentinel-0:
    <<: *server
    command: redis-sentinel /etc/redis/sentinel.conf
    volumes: ["./sentinel-0:/etc/redis:ro", "sentinel-0:/data"]
  sentinel-1:
    <<: *server
    command: redis-sentinel /etc/redis/sentinel.conf
    volumes: ["./sentinel-1:/etc/redis:ro", "sentinel-1:/data"]
  sentinel-2:
    <<: *server
    command: redis-sentinel /etc/redis/sentinel.conf
    volumes: ["./sentinel-2:/etc/redis:ro", "sentinel-2:/data"]
  counter:
    image: ${TERN_IMAGE:-tern}-counter
    build:
      <<: *build
      target: counter
    command: --sentinels sentinel-0:5000,sentinel-1:5000,sentinel-2:5000 --password password
    restart: unless-stopped

volumes:
  redis-0:
  redis-1:
  redis-2:
  sentinel-0:
  sentinel-1:
  sentinel-2:
