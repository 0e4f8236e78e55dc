#!/usr/bin/env bash
# Tests the deployment of deploy.sh: runs "tidemark check" against its API, and waits for scheduled maintenance.
#
#   localstack/smoke.sh [ENDPOINT [FUNCTIONS]]
#
# Give "local" as FUNCTIONS for an emulator that cannot run functions. Then the local server runs the handlers and
# maintenance, on the table and the bucket of the deployment.
set -euo pipefail
cd "$(dirname "$0")/.."
endpoint=${1:-http://127.0.0.1:4566}
functions=${2:-}
# shellcheck source=infra/offline.sh
. infra/offline.sh

log=$(mktemp)
server=
stop() {
    [ -z "$server" ] || kill "$server" 2>/dev/null || true
    rm -f "$log"
}
trap stop EXIT

fail() {
    echo "localstack: $1" >&2
    exit 1
}

output() {
    terraform -chdir=localstack/stack output -raw "$1"
}

serve() {
    AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test ./tidemark local --port 0 --kafka-port 0 --maintenance-interval 5 \
        --endpoint "$endpoint" --region us-east-1 --table "$(output table_name)" --bucket "$(output bucket_name)" >"$log" 2>&1 &
    server=$!
    for _ in $(seq 300); do
        url=$(sed -n 's/^Tidemark is ready at \([^ ]*\).*/\1/p' "$log")
        [ -z "$url" ] || return 0
        kill -0 "$server" 2>/dev/null || break
        sleep 1
    done
    fail "the local server did not start: $(cat "$log")"
}

if [ "$functions" = local ]; then
    serve
else
    url=$(output api_url)
fi

./tidemark check --url "$url" --format table --maintenance
