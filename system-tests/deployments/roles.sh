#!/usr/bin/env bash
# Compares the roles of the stack that infra/emulate.sh has applied with the AWS actions that the functions call. Needs its
# own stack, because it writes data with times in the future.
set -euo pipefail
target=functions/target
fixtures=$(printf ':%s' {storage,api}/target/*-tests.jar)
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$target/test-classes:$target/classes:$target/lib/*$fixtures" \
    io.tidemark.functions.shipped.TerraformRolesCheck "$TIDEMARK_APPLIED" "$TIDEMARK_TEST_ENDPOINT"
