#!/usr/bin/env bash
# Tests the built package with the configuration of the stack that infra/emulate.sh has applied, then runs the guides.
set -euo pipefail
target=functions/target
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$target/test-classes:$target/classes:$target/lib/*" \
    io.tidemark.functions.shipped.TerraformDeploymentCheck "$target" "$TIDEMARK_APPLIED" "$TIDEMARK_TEST_ENDPOINT"
system-tests/deployments/operating-guides.sh
