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

  others:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {machine: ubuntu-24.04-arm, image: "swift:6.3.1-bookworm"}
          - {machine: ubuntu-24.04, image: "swift:6.2.3-bookworm"}
    runs-on: ${{ matrix.machine }}
    timeout-minutes: 60
    container:
      image: ${{ matrix.image }}
      options: --privileged
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: Tests/run.sh --all

  macos:
    runs-on: macos-26
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: brew install lz4 pkg-config
      - run: swift build -c release --product tern-server
      - run: swift build --target TernServices
