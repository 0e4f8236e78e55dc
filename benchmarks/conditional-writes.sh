#!/usr/bin/env bash
# Compares the rate of one writer whose writes have a condition with its rate without one. Starts a local server with its
# data on disk. Needs python3.
# usage: benchmarks/conditional-writes.sh [PAIRS [WRITES]]
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/pairs.sh
pairs=${1:-5} writes=${2:-10000}

work=$(mktemp -d)
./tidemark local --port 0 --kafka-port 0 --data "$work/log" >"$work/out" 2>"$work/err" &
server=$!
trap 'kill "$server"; wait "$server" || true; rm -rf "$work"' EXIT
until grep -q ready "$work/out"; do
    kill -0 "$server" || { cat "$work/err" >&2 && exit 1; }
    sleep 0.2
done
TIDEMARK_URL=$(sed -n 's/^Tidemark is ready at \([^ ]*\) .*/\1/p' "$work/out")
export TIDEMARK_URL

# Round 0 warms the server up.
declare -A rates
for round in $(seq 0 "$pairs"); do
    for kind in $(in_turns "$round" conditional plain); do
        ./tidemark topics create "$kind-$round" --partitions 1 >/dev/null
        rates[$kind]=$(python3 benchmarks/conditional-writes.py "$kind" "$kind-$round" $((round ? writes : 3 * writes)))
    done
    ((round == 0)) || pair 'one writer with a condition, against none' 'a second' "${rates[conditional]}" "${rates[plain]}"
done | table
