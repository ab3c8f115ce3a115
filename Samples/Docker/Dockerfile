# An image with tern-server, also under Redis's names, redis-cli, and rclone for backups. From the root of this repository:
#
#   docker build -t tern -f Samples/Docker/Dockerfile .
#   docker run -d --name tern -p 6379:6379 -v tern:/data -e REDISCLI_AUTH=secret tern --requirepass secret
#   docker exec -it tern redis-cli
#
# The compose files in this folder start clusters.
FROM swift:6.3.1-bookworm AS build
RUN apt-get update \
  && apt-get install -y --no-install-recommends busybox-static ca-certificates liblz4-dev libssl3 libstemmer0d pkg-config rclone redis-tools \
  && rm -rf /var/lib/apt/lists/*
WORKDIR /source
COPY . .
RUN bash -c 'set -eo pipefail; . Samples/setup.sh; build_programs release tern-server'
RUN Samples/Docker/image-root.sh /image .build/plain/release/tern-server

# The client that counts: --target counter
FROM build AS build-counter
RUN bash -c 'set -eo pipefail; . Samples/setup.sh; build_programs release tern-server Counter'
RUN Samples/Docker/image-root.sh /counter .build/plain/release/Counter

# The Debian package: --target package --output .
FROM build AS build-package
RUN mkdir /package && Samples/Debian/build.sh /package .build/plain/release/tern-server

FROM scratch AS package
COPY --from=build-package /package /

FROM scratch AS counter
COPY --from=build-counter /counter /
ENV PATH=/usr/local/bin:/usr/bin
USER nobody
ENTRYPOINT ["Counter"]

FROM scratch AS server
COPY --from=build /image /
COPY --from=build --chown=999:999 /image/data /data
ENV PATH=/usr/local/bin:/usr/bin
WORKDIR /data
VOLUME /data
EXPOSE 6379 26379
HEALTHCHECK --interval=10s --timeout=8s --start-period=60s CMD ["tern-health"]
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["tern-server"]
