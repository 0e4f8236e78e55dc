#!/usr/bin/env bash
# Compares the rate of small appends with the rate of requests that read and write nothing, over HTTP with 64 connections.
# Also compares appends of different keys with and without the key index.
# Starts a local server with its data on disk. Needs ab (Debian's package apache2-utils), curl and awk.
# usage: benchmarks/small-appends.sh [ROUNDS]
set -euo pipefail
cd "$(dirname "$0")/.."
. benchmarks/pairs.sh

rounds=${1:-5} warm_up=${WARMUP:-200000} appends=50000
port=${PORT:-8099}
data=$(mktemp -d)
./tidemark local --port "$port" --kafka-port 0 --data "$data/log" > "$data/out" 2> "$data/err" &
server=$!
trap 'kill "$server"; wait "$server" || true; rm -rf "$data"' EXIT
until grep -q "ready" "$data/out"; do
  kill -0 "$server" || { cat "$data/err" >&2; exit 1; }
  sleep 0.2
done

clusters=http://127.0.0.1:$port/v3/clusters
topics=$clusters/local/topics
curl -sSf "$topics" -H 'Content-Type: application/json' -d '{"topic_name":"t","partitions_count":1}' > /dev/null
for index in true false; do
  curl -sSf "$topics" -H 'Content-Type: application/json' > /dev/null \
    -d '{"topic_name":"index-'$index'","partitions_count":1,"configs":[{"name":"tidemark.key.index","value":"'$index'"}]}'
done
echo '{"partition_id":0,"value":{"type":"STRING","data":"hello"}}' > "$data/record.json"

# Prints the requests per second. Fails if a request was not answered with success.
rate() {
  ab -q -k -c 64 "$@" 2> /dev/null | awk '
    /^Requests per second/ {rate = $4}
    /^Non-2xx responses/ {failed = 1}
    END {print rate; exit failed || !rate}'
}

# Appends records with different keys to a topic, and prints how many per second.
keyed_rate() {
  local TIMEFORMAT=%R seconds
  seconds=$({ time curl -f --no-progress-meter --fail-early --parallel --parallel-max 64 -H 'Content-Type: text/plain' \
    -d hello "$topics/$1/values?key=[1-$appends]" > /dev/null; } 2>&1) || { echo "$seconds" >&2; return 1; }
  echo $((appends * 1000 / 10#${seconds/[.,]/}))
}

# A long run first, because the JVM needs some 200,000 appends to compile the code well.
rate -n 50000 "$clusters" > /dev/null
rate -n "$warm_up" -T application/json -p "$data/record.json" "$topics/t/records" > /dev/null

for index in true false true false; do
  keyed_rate "index-$index" > /dev/null
done

for round in $(seq "$rounds"); do
  empty=$(rate -n 80000 "$clusters")
  append=$(rate -n "$appends" -T application/json -p "$data/record.json" "$topics/t/records")
  pair 'small HTTP appends, against empty requests' 'a second' "$append" "$empty"
  for index in $(in_turns "$round" true false); do
    if $index; then indexed=$(keyed_rate index-true); else plain=$(keyed_rate index-false); fi
  done
  pair 'small HTTP appends with the key index, against none' 'a second' "$indexed" "$plain"
done | table

curl -sSf "$topics/t/partitions/0" | grep -q "\"high_watermark\":$((warm_up + rounds * appends))," ||
  { echo 'The partition does not have each record once.' >&2; exit 1; }
