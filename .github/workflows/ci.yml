name: CI

on:
  push:
    branches: [main]
  pull_request:

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: [checks, unit, exhaustive, system, infra, libraries, release]
    runs-on: ubuntu-24.04
    timeout-minutes: 40 # a stage, and the 20 minutes after which a test that hangs prints its threads
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the checks compare with the releases
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: .ci/run ${{ matrix.stage }}

  # The only check that needs Docker, so .ci/run does not have it.
  localstack:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: ./mvnw -B verify -Plocalstack
