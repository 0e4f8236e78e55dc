#!/usr/bin/env bash
# Times the start of a command. Then times load and read in a heap of 256 MB, beside kcat on the same server.
#
# usage: benchmarks/commands.sh [MEGABYTES [BYTES_OF_A_LINE [PAIRS]]]     default: 1000, 1000 and 5
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/pairs.sh
megabytes=${1:-1000} pairs=${3:-5}
lines=$((megabytes * 1000000 / ${2:-1000}))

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

# By default, kcat pauses for up to a second whenever its queue is full, and for half a second at the end.
without_pauses=(-X queued.max.messages.kbytes=2000000 -X queued.min.messages=10000000 -X fetch.wait.max.ms=10)

# Prints the milliseconds that a command takes. Its output goes to a file.
milliseconds() {
    local TIMEFORMAT=%3R
    rm -f "$directory/output"
    sync
    { time "$@" >"$directory/output" 2>&3; } 3>&2 2>&1 | tr -d '.,' | sed 's/^0*//'
}

rate() {
    milliseconds "$@" | awk -v megabytes="$megabytes" '{ print 1000 * megabytes / $1 }'
}

rate_of_read() {
    rate "$@" && cmp "$directory/input.log" "$directory/output" >&2
}

# shellcheck disable=SC2016 # The backticks are Markdown.
measure() {
    local -A load read
    for round in $(seq 0 "$pairs"); do
        for name in $(in_turns "$round" ours kcat); do
            if [ "$name" = ours ]; then
                load[ours]=$(rate ./tidemark load "ours$round" "$directory/input.log")
            else
                load[kcat]=$(rate kcat -b "$broker" -P -t "kcat$round" -l "$directory/input.log")
            fi
        done
        for name in $(in_turns "$round" time kcat partition); do
            if [ "$name" = kcat ]; then
                read[kcat]=$(rate_of_read kcat -b "$broker" -C -t "ours$round" -e -q "${without_pauses[@]}")
            else
                read[$name]=$(rate_of_read ./tidemark read "ours$round" --format value --order "$name")
            fi
        done
        # The first round only warms up.
        ((round > 0)) || continue
        pair '`load`, against kcat' MB/s "${load[ours]}" "${load[kcat]}"
        pair '`read --format value`, against kcat' MB/s "${read[time]}" "${read[kcat]}"
        pair 'the same with `--order partition`' MB/s "${read[partition]}" "${read[kcat]}"
    done
    for _ in $(seq $((3 * pairs))); do
        ours=$(milliseconds ./tidemark topics)
        java=$(milliseconds "${JAVA_HOME:+$JAVA_HOME/bin/}java" -version 2>/dev/null)
        pair '`tidemark topics`, against `java -version` (lower is better)' ms "$ours" "$java"
    done
}

measure | table
