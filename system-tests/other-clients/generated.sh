#!/usr/bin/env bash
# Uses a client for the HTTP API that a common generator makes from its description.
# usage: generated.sh URL GENERATOR_JAR NEW_DIRECTORY
set -euo pipefail
url=$1 generator=$2 generated=$3

java -XX:TieredStopAtLevel=1 -jar "$generator" generate -i docs/openapi.yaml -g java --library native -o "$generated" \
    --additional-properties=invokerPackage=tidemark,apiPackage=tidemark.api,modelPackage=tidemark.model \
    --additional-properties=openApiNullable=false,useJakartaEe=true >&2
cp system-tests/other-clients/GeneratedClient.java "$generated/src/main/java"
./mvnw -B -q -f "$generated/pom.xml" package -Dmaven.test.skip=true -Dmaven.javadoc.skip=true >&2
java -cp "$generated/target/classes:$generated/target/lib/*" GeneratedClient "$url"
