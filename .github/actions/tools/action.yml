name: Tools
description: Installs the tools that .ci/run expects. It installs the others itself.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
        cache: maven
    - uses: actions/setup-python@v6
      with:
        python-version: "3.11"
    - uses: actions/setup-node@v5
      with:
        node-version: 26
    # The stage arm64 takes packages from Debian, and Ubuntu lacks their keys.
    - run: sudo apt-get -qq update && sudo apt-get -qq install debian-archive-keyring
      shell: bash
    - uses: hashicorp/setup-terraform@v4
      with:
        terraform_wrapper: false
