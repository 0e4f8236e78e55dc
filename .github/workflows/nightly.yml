name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: [checks, unit, exhaustive, system, infra, libraries, release, load, fuzz, kafka, clients, dynalite, arm64, stacks]
    runs-on: ubuntu-24.04
    timeout-minutes: 180 # a stage, and the hour after which a test that hangs prints its threads
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the checks compare with the releases
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: .ci/run --full ${{ matrix.stage }}

  # The version in pom.xml has no upstream support; see SECURITY.md. When this job passes, upgrade to its version.
  newer-quarkus:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: .ci/run unit exhaustive -Dversion.quarkus=3.40.2.1
