#!/usr/bin/env bash
# Tests the deployment of deploy.sh: runs the commands of the README and the HTTP guide, then invokes each function.
#
#   localstack/smoke.sh [ENDPOINT [FUNCTIONS]]
#
# FUNCTIONS is the endpoint of Lambda's Invoke API, by default ENDPOINT. Use "local" for emulators that cannot run
# functions: then the local server runs the handlers. Run it on a fresh deployment: the HTTP guide creates the
# topic "installs".
set -euo pipefail
cd "$(dirname "$0")/.."
endpoint=${1:-http://127.0.0.1:4566}
functions=${2:-$endpoint}
prefix=tidemark-
# shellcheck source=infra/offline.sh
. infra/offline.sh

directory=$(mktemp -d)
server=
stop() {
    [ -z "$server" ] || kill "$server" 2>/dev/null || true
    rm -rf "$directory"
}
trap stop EXIT

fail() {
    echo "localstack: $1" >&2
    exit 1
}

output() {
    terraform -chdir=localstack/stack output -raw "$1"
}

# Starts the local server instead of the HTTP API, which the free LocalStack does not support. It runs the same handlers
# and uses the table and the bucket of the deployment.
serve() {
    : >"$directory/server"
    AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test ./tidemark local --port 0 --kafka-port 0 \
        --maintenance-interval off --endpoint "$endpoint" --table "$(output table_name)" --bucket "$(output bucket_name)" \
        >"$directory/server" 2>&1 &
    server=$!
    for _ in $(seq 300); do
        url=$(sed -n 's/^Tidemark is ready at \([^ ]*\).*/\1/p' "$directory/server")
        [ -z "$url" ] || return 0
        kill -0 "$server" 2>/dev/null || break
        sleep 1
    done
    cat "$directory/server" >&2
    fail "the local server did not start"
}

# Runs the commands of these pages against the deployment, and compares the answers with the pages.
sessions() {
    for page in README.md docs/http.md; do
        if ! docs/session.sh "$page" "$url/v3/clusters/local" >"$directory/session"; then
            cat "$directory/session" "$directory/server" >&2
            fail "an answer differs from $page"
        fi
        echo "localstack: the answers are those in $page"
    done
}

# Prints API Gateway's event for a request (payload format 2.0).
event() {
    local method=$1 path=/v3/clusters/local/$2 query=$3 body=$4
    printf '{"version":"2.0","rawPath":"%s","rawQueryString":"%s","headers":{"content-type":"application/json"},' \
        "$path" "$query"
    printf '"requestContext":{"http":{"method":"%s","path":"%s"}},"body":"%s","isBase64Encoded":false}' \
        "$method" "$path" "$body"
}

# Invokes a function with the event on standard input, and checks that its answer contains this text.
invoke() {
    local name=$1 expected=$2
    curl -sS -X POST --data-binary @- "$functions/2015-03-31/functions/$prefix$name/invocations?Qualifier=live" \
        -H 'Authorization: AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/lambda/aws4_request, SignedHeaders=host, Signature=0' \
        >"$directory/$name"
    if ! tr -d '\\ ' <"$directory/$name" | grep -qF "$expected"; then
        cat "$directory/$name" >&2
        fail "the function $name did not answer $expected"
    fi
    echo "localstack: the function $name answered $expected"
}

serve
sessions
if [ "$functions" = local ]; then
    functions=$url
    prefix=
fi

# The sessions have written 5,000 lines, one record in a transaction, and the marker of the transaction.
event GET topics/installs '' '' | invoke admin '"topic_name":"installs"'
event GET topics/installs/partitions/0/offset 'offset_type=timestamp&timestamp=2026-05-20T00:00:00Z' '' |
    invoke lookup '"offset":3912'
event GET topics/installs/partitions/0/records 'offset=4999&value_format=string' '' | invoke fetch '"next_offset":5002'
event GET transactions/loader '' '' | invoke transactions '"state":"CompleteCommit"'
event POST topics/installs/records '' '{\"value\":{\"type\":\"STRING\",\"data\":\"one more\"}}' |
    invoke produce '"offset":5002'
echo '{}' | invoke maintenance '"failed":[]'
