#!/usr/bin/env bash
# Times the start of a command. Then times load and read in a heap of 256 MB, beside kcat on the same server.
#
# usage: benchmarks/commands.sh [MEGABYTES [BYTES_OF_A_LINE]]     default: 1000 and 1000
set -euo pipefail
cd "$(dirname "$0")/.."
lines=$((${1:-1000} * 1000000 / ${2:-1000}))

directory=$(mktemp -d)
./tidemark --version >/dev/null # builds
./tidemark local --data "$directory/data" --port 0 --kafka-port 0 --maintenance-interval off >"$directory/log" 2>&1 &
server=$!
trap 'kill $server; wait; rm -rf "$directory"' EXIT
awk -v lines="$lines" -v size="${2:-1000}" 'BEGIN {
    while (length(text) < size) text = text "the quick brown fox jumps over the lazy dog "
    for (i = 0; i < lines; i++) {
        time = sprintf("2026-01-01T%02d:%02d:%02d.%03dZ", i / 3600000 % 24, i / 60000 % 60, i / 1000 % 60, i % 1000)
        print time, substr(text, 1, size - 26)
    }
}' >"$directory/input.log"
until grep -q 'for Kafka clients, at .* ' "$directory/log"; do
    kill -0 $server
    sleep 0.2
done
TIDEMARK_URL=$(sed -n 's/^Tidemark is ready at \([^ ]*\) .*/\1/p' "$directory/log")
broker=$(sed -n 's/.*for Kafka clients, at \([^ ]*\) .*/\1/p' "$directory/log")
export TIDEMARK_URL TIDEMARK_JAVA_OPTIONS=-Xmx256m

# Prints the seconds that a command takes. Its output goes to a file.
seconds() {
    local TIMEFORMAT=%R
    { time "$@" >"$directory/output" 2>&3; } 3>&2 2>&1
}

compare() {
    awk -v name="$1" -v ours="$2" -v kcat="$3" \
        'BEGIN { printf "%s: %.1f s, kcat %.1f s, %.2f of the rate of kcat\n", name, ours, kcat, kcat / ours }'
}

./tidemark topics >/dev/null
echo "tidemark topics, median of 5: $(for _ in 1 2 3 4 5; do seconds ./tidemark topics; done | sort -n | sed -n 3p) s"

kcat=$(seconds kcat -b "$broker" -P -t kcat -l "$directory/input.log")
ours=$(seconds ./tidemark load ours "$directory/input.log")
compare load "$ours" "$kcat"

kcat=$(seconds kcat -b "$broker" -C -t ours -e -q)
ours=$(seconds ./tidemark read ours --format value --order partition)
cmp "$directory/input.log" "$directory/output"
compare read "$ours" "$kcat"
