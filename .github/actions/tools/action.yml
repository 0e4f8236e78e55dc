name: Tools
description: Installs the tools that .ci/run expects. It installs the others itself.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 17
        cache: maven
    - uses: actions/setup-python@v6
      with:
        python-version: "3.11"
    - uses: actions/setup-node@v5
      with:
        node-version: 22
    - uses: hashicorp/setup-terraform@v3
      with:
        terraform_wrapper: false
