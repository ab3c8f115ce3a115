FROM swift:6.3.1-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends liblz4-dev pkg-config
WORKDIR /theater
COPY Package.* ./
COPY Sources Sources
COPY Tests Tests
# Your copy of Tern is outside this folder, so it comes from a second build context.
COPY --from=tern-source / /tern
RUN sed -i '/name: "tern"/s|path: "[^"]*"|path: "/tern"|' Package.swift
RUN swift build -c release --product Theater

FROM swift:6.3.1-bookworm-slim
COPY --from=build /theater/.build/release/Theater /usr/local/bin/
RUN install -d -o 999 -g 999 /data
USER 999:999
ENV HTTP_HOST=0.0.0.0 TERN_DIRECTORY=/data
CMD ["Theater"]
