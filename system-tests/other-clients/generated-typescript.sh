#!/usr/bin/env bash
# Compiles a program against the types that openapi-typescript makes from the description of the HTTP API, and runs it.
# usage: generated-typescript.sh URL DIRECTORY
# The directory has openapi-typescript, openapi-fetch and typescript in its node_modules.
set -euo pipefail
url=$1 tools=$2/node_modules/.bin generated=$2/generated-typescript

mkdir -p "$generated"
"$tools/openapi-typescript" docs/openapi.yaml --output "$generated/api.d.ts" >&2
# A default must not make any field required. If it does, move it to a schema with a name.
"$tools/openapi-typescript" docs/openapi.yaml --default-non-nullable false --output "$generated/optional.d.ts" >&2
diff "$generated/optional.d.ts" "$generated/api.d.ts" >&2
cp system-tests/other-clients/generated.mts "$generated"
cd "$generated"
"$tools/tsc" --strict --target es2022 --module nodenext generated.mts >&2
node generated.mjs "$url"
