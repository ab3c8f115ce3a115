# Tests/long.sh, every night, with fresh seeds. The summary has the record, from which a failure can be replayed.
name: Long checks
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 355
    container:
      image: swift:6.3.1-bookworm
      # Some checks create network namespaces, or a new root.
      options: --privileged
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Enough for all builds and a slice of every check. The rest goes to more seeds.
      - run: Tests/long.sh --minutes 340
      - if: always()
        run: cat Tests/LongChecks.md >>"$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: LongChecks
          path: Tests/LongChecks.md
