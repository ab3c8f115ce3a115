# The checks of every change.
name: Checks
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: swift:6.3.1-bookworm
      # The tests create network namespaces.
      options: --privileged
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run

  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 60
    container:
      image: swift:6.3.1-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: Tests/run.sh

  macos:
    runs-on: macos-26
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: brew install lz4 pkg-config
      - run: swift build -c release --product tern-server
      - run: swift build --target TernServices

  musl:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: swift:6.3.1-bookworm
    steps:
      - uses: actions/checkout@v4
      - run: apt-get update && apt-get install -y --no-install-recommends curl jq liblz4-dev pkg-config
      - name: Install the static Linux SDK
        run: |
          checksum=$(curl -fsSL https://www.swift.org/api/v1/install/releases.json |
            jq -r '.[] | select(.name == "6.3.1").platforms[] | select(.platform == "static-sdk").checksum')
          release=swift-6.3.1-RELEASE
          swift sdk install --checksum "$checksum" \
            "https://download.swift.org/swift-6.3.1-release/static-sdk/$release/${release}_static-linux-0.1.0.artifactbundle.tar.gz"
      # Compiles without linking: the SDK has no liblz4.
      - name: Compile
        run: |
          mkdir /tmp/include && cp /usr/include/lz4*.h /tmp/include
          swift build --swift-sdk x86_64-swift-linux-musl -Xcc -I/tmp/include --target tern-server
