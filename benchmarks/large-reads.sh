#!/usr/bin/env bash
# Times a search and a searching histogram in splits, and with --parallel 1 as their peer: behind a proxy that gives each request the
# speed of one function, and directly on a local server. Also times an export there. Needs three times the topic's size on the disk.
#
# usage: benchmarks/large-reads.sh [MEGABYTES [PAIRS]]     default: 1500 and 3
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/pairs.sh
megabytes=${1:-1500} pairs=${2:-3}
directory=$(mktemp -d)
trap 'kill $(jobs -p); wait; rm -rf "$directory"' EXIT

start_server() {
    rm -f "$directory/log"
    ./tidemark local --data "$directory/data" --port 0 --kafka-port 0 --maintenance-interval off >"$directory/log" 2>&1 &
    until grep -qs 'for Kafka clients, at .* ' "$directory/log"; do
        kill -0 $!
        sleep 0.2
    done
    url=$(sed -n 's/^Tidemark is ready at \([^ ]*\) .*/\1/p' "$directory/log")
}

# One day of records with 1,000 bytes, in six partitions. One of 100,000 has the text that is searched.
awk -v lines=$((megabytes * 1000)) 'BEGIN {
    while (length(text) < 900) text = text "the quick brown fox jumps over the lazy dog "
    for (i = 0; i < lines; i++) {
        ms = int(i * 86400000 / lines)
        printf "{\"time\":\"2026-01-01T%02d:%02d:%02d.%03dZ\",\"id\":\"%d\",\"event\":\"%s\",\"text\":\"%s\"}\n", ms / 3600000,
            ms / 60000 % 60, ms / 1000 % 60, ms % 1000, i, i % 100000 == 77777 ? "refund" : "order", text
    }
}' >"$directory/input.jsonl"
./tidemark --version >/dev/null # builds
start_server
./tidemark topics create day --partitions 6 -c retention.ms=-1 --url "$url" >&2
./tidemark load day "$directory/input.jsonl" --key id --url "$url" >&2
rm "$directory/input.jsonl"
curl -sSf "$url/2015-03-31/functions/maintenance/invocations" -d '{"topics":["day"]}' >/dev/null
kill $! && { wait $! || true; }
start_server
python3 benchmarks/function-speed.py "${url##*:}" 40 >"$directory/proxy" &
until [ -s "$directory/proxy" ]; do sleep 0.2; done
proxy=http://127.0.0.1:$(<"$directory/proxy")
sync

# Compares a command with its chain of pages, and requires the same output: ROW URL ARGUMENT…
compare() {
    local TIMEFORMAT=%3R name
    local -A rate option=([splits]='' [chain]=--parallel=1)
    for name in $(in_turns "$round" splits chain); do
        rate[$name]=$({ time ./tidemark "${@:3}" ${option[$name]:+"${option[$name]}"} --url "$2" 2>&3 | cksum >"$directory/$name.sum"; } 3>&2 2>&1 |
            awk -v megabytes="$megabytes" '{ print megabytes / $1 }')
    done
    cmp "$directory/splits.sum" "$directory/chain.sum" >&2
    # The first round only warms up.
    ((round == 0)) || pair "$1, $megabytes MB" MB/s "${rate[splits]}" "${rate[chain]}"
}

measure() {
    for round in $(seq 0 "$pairs"); do
        compare 'search on a local server' "$url" read day --grep refund
        compare 'export by partition on a local server' "$url" read day --order partition --format value
        ((round > 0)) || continue
        compare 'search at the speed of functions' "$proxy" read day --grep refund
        compare 'histogram of a search, in the same way' "$proxy" histogram day --grep refund --from 2026-01-01 --to 2026-01-02
    done
}

measure | table
