#!/usr/bin/env bash
# Has written cursors-0.11.0.zip: a data directory with an aborted record, two cursor files, and two page tokens of requests
# that named no isolation level. ReleasedCursorsIT goes on with them.
#
# usage: write-tokens.sh "$(.ci/build-release 0.11.0)/tidemark"
set -euo pipefail
tidemark=$1
archive=$(cd "$(dirname "$0")" && pwd)/cursors-0.11.0.zip
cd "$(mktemp -d)"
"$tidemark" local --data data --port 0 --kafka-port 0 >server.log 2>&1 &
server=$!
trap 'kill "$server" 2>/dev/null || true' EXIT
until TIDEMARK_URL=$(sed -n 's/^Tidemark is ready at \([^ ]*\) .*/\1/p' server.log) && [ -n "$TIDEMARK_URL" ]; do sleep 0.2; done
export TIDEMARK_URL

api=$TIDEMARK_URL/v3/clusters/local
post() { curl -fsS "$api/$1" -H 'Content-Type: application/json' -d "$2" "${@:3}"; }

"$tidemark" topics create orders --partitions 1 retention.ms=-1
"$tidemark" write orders tea 1
producer=$(post producers '{"transactional_id":"shop"}' | jq -c '{producer_id, producer_epoch}')
post topics/orders/records "$(jq -c '. + {base_sequence: 0, partition_id: 0, value: {type: "STRING", data: "aborted tea 2"}}' <<<"$producer")" \
    -H 'Tidemark-Transactional-Id: shop'
post transactions/shop:end "$(jq -c '. + {committed: false}' <<<"$producer")"
"$tidemark" write orders tea 3

"$tidemark" read orders --format value --cursor-file search.cursor --grep tea --limit 1 >search.out
"$tidemark" read orders --format value --cursor-file ahead.cursor --to 2099-01-01T00:00Z >ahead.out
curl -fsS "$api/topics/orders/records?limit=1" | jq -er .next_page_token >read.token
curl -fsS "$api/topics/orders/histogram?buckets=1&split_bytes=1000000" | jq -er '.splits[0].page_token' >histogram.token

kill "$server"
wait "$server" || true
jar -cMf "$archive" data ./*.cursor ./*.out ./*.token
