#!/usr/bin/env bash
# Loads the sample log into the minimal example, lets the packaged function maintenance merge it, and runs the README's
# lookup, read and stats on the compressed segment. Start it with: system-tests/deployments/run sample
#
# readme.sh has applied the example, and passes its folder. The emulator has no HTTP API, so the CLI calls a server.
set -euo pipefail
# shellcheck disable=SC2034 # guide-tools.sh reads the variable stack.
stack=$1 directory=$(mktemp -d)
# shellcheck source=/dev/null
. system-tests/deployments/guide-tools.sh
trap 'stop; rm -rf "$directory"' EXIT
export TZ=UTC

setting() {
    aws lambda get-function-configuration --function-name tidemark-maintenance --output text --query "Environment.Variables.$1"
}

# Prints the response of a packaged function to an event.
invoke() {
    curl -fsS "$lambda/2015-03-31/functions/tidemark-$1/invocations" -d "$2" | tr -d '\134'
}

# usage: get FUNCTION PATH QUERY
get() {
    invoke "$1" "{\"rawPath\":\"/v3/clusters/tidemark/topics/packages$2\",\"rawQueryString\":\"$3\",
        \"requestContext\":{\"http\":{\"method\":\"GET\"}}}"
}

expect() {
    local output
    output=$("${@:2}")
    [[ $output =~ $1 ]] || fail "${*:2} must give $1, but gave: $output"
}

read_and_aggregate() {
    ./tidemark read packages --from 2026-05-20 --to 2026-05-21
    ./tidemark stats packages --grep ' upgrade ' --by day --top 3
}

bucket=$(setting TIDEMARK_BUCKET)
start server 's/^Tidemark is ready at \([^ ]*\).*/\1/p' ./tidemark local --port 0 --kafka-port 0 \
    --maintenance-interval off --endpoint "$TIDEMARK_TEST_ENDPOINT" --table "$(setting TIDEMARK_TABLE)" --bucket "$bucket"
# shellcheck disable=SC2154 # The function start sets it.
export TIDEMARK_URL=$found
./tidemark load packages docs/sample/debian-packages.log
mergeable=$((SECONDS + 62))
read_and_aggregate >"$directory/before"

# This is the only setting that differs from the defaults. Otherwise a log of this size is merged after a day.
aws lambda get-function-configuration --function-name tidemark-maintenance --query Environment |
    sed 's/\(MERGE_MAX_AGE_MINUTES": "\)1440/\11/' >"$directory/environment"
aws lambda update-function-configuration --function-name tidemark-maintenance --environment "file://$directory/environment" >/dev/null
start lambda '/^http/p' "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 \
    -cp 'functions/target/test-classes:functions/target/lib/*' \
    io.tidemark.functions.shipped.PackagedLambda "$PWD/functions/target" "$TIDEMARK_TEST_ENDPOINT"
lambda=$found
((SECONDS >= mergeable)) || sleep $((mergeable - SECONDS))
expect '"merge":1.*"failed":\[]' invoke maintenance '{"topics":["packages"]}'

read -r key stored < <(aws s3api list-objects-v2 --bucket "$bucket" --prefix segments/ --output text --query 'Contents[].[Key, Size]')
[[ $key = *.log.zst ]] || fail "the segment is not compressed: $key"
expect "\"size_bytes\":([0-9]+),\"stored_bytes\":${stored}[,}]" get admin /partitions/0 ''
size=${BASH_REMATCH[1]}
((100 * stored <= 18 * size)) || fail "$size bytes are stored as $stored, which is more than 0.18 of them"

# Without the batch objects, each result must come from the segment.
aws s3 rm --recursive "s3://$bucket/data/" >/dev/null
expect '"offset":3912,' get lookup /partitions/0/offset 'offset_type=timestamp&timestamp=2026-05-20T00:00:00Z'
expect '"offset":3912,' get fetch /records 'from=2026-05-20T00:00:00Z&limit=1'
read_and_aggregate | cmp - "$directory/before" || fail "the merge has changed the results"
grep -q '2026-05-20 16:27:19 startup archives unpack' "$directory/before" || fail "the read lacks the README's record"
expect '2026-05-09 +30.2026-05-20 +7.2025-06-24 +2$' ./tidemark stats packages --grep ' upgrade ' --by day --top 3 --format table
echo "sample: $size bytes are stored as $stored, and the README's lookup, read and stats work on them"
