#!/usr/bin/env bash
# Compares the CPU time of time lookups after a restart, when each time is asked once. Checks each answer.
#
# usage: benchmarks/first-lookups.sh ROW [PAIRS [RECORDS [REQUESTS]]]     default: 5 pairs
#
# ROW        1 or 100: so many partitions in a request, in merged segments, against a broker.
#            loaded: a log that "tidemark load" has written, against release 0.4.0, which is built from the git history.
# RECORDS    in each partition
# REQUESTS   in each turn
#
# TIDEMARK_JAVA_OPTIONS applies only to this clone's server after the restart, so that a profile shows the lookups.
set -euo pipefail
row=${1:-} pairs=${2:-5}
case $row in
    1) partitions=1 records=${3:-200000} requests=${4:-10000} segment_bytes=$((128 << 20)) what='1 partition' ;;
    # Maintenance merges a partition with few batches only if they fill a segment.
    100) partitions=100 records=${3:-2600} requests=${4:-500} segment_bytes=$((1 << 20)) what='100 partitions' ;;
    loaded) partitions=1 records=${3:-1000000} requests=${4:-1000} ;;
    *) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2 && exit 2 ;;
esac
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/kafka-tools.sh

release=$(.ci/release-commit 0.4.0)
# system-tests/compatibility/run keeps the releases in the same place, so each is built once.
release_tree=target/compatibility/$release
declare -A http=([ours]=19290 [peer]=19291) kafka=([ours]=19292 [peer]=19294)
declare -A command=([ours]=./tidemark [peer]=$release_tree/tidemark)
measured_options=${TIDEMARK_JAVA_OPTIONS:-}
unset TIDEMARK_JAVA_OPTIONS

client() {
    run benchmarks/src/main/java/io/tidemark/benchmarks/FirstLookupReport.java "$partitions" "$records" "$@"
}

start_tidemark() {
    start "$1" "${command[$1]}" local --port "${http[$1]}" --kafka-port "${kafka[$1]}" --data "${work:?}/$1" \
        --maintenance-interval off
}

# Starts our server with these Java options, and then its peer.
start_both() {
    TIDEMARK_JAVA_OPTIONS=$1 start_tidemark ours
    if [ "$row" = loaded ]; then
        start_tidemark peer
        await grep -q 'is ready' "$work/peer.log"
    else
        start_broker
        await is_open "${kafka[peer]}"
    fi
    await grep -q 'is ready' "$work/ours.log"
}

load_lines() {
    if [ ! -f "$release_tree/unpacked" ]; then
        mkdir -p "$release_tree"
        git archive "$release" | tar -xmf - -C "$release_tree"
        touch "$release_tree/unpacked"
    fi
    start_both ''
    client write-lines "$work/lines.txt"
    for name in ours peer; do
        "${command[$name]}" load times "$work/lines.txt" --format log --partitions 1 --url "http://127.0.0.1:${http[$name]}"
    done
}

fill_and_merge() {
    format_broker PLAINTEXT "${kafka[peer]}"
    start_both ''
    for name in ours peer; do
        client fill "127.0.0.1:${kafka[$name]}" "$segment_bytes"
    done
    curl -sSf "http://127.0.0.1:${http[ours]}/2015-03-31/functions/maintenance/invocations" -d '{"topics":["times"]}' \
        -o "$work/maintenance.json"
    client check-merged "127.0.0.1:${kafka[ours]}" || { cat "$work/maintenance.json" && exit 1; }
}

if [ "$row" = loaded ]; then load_lines; else fill_and_merge; fi >&2
stop_servers
rm "$work"/*.log # They say that the servers are ready.
sync
start_both "$measured_options"

# shellcheck disable=SC2154 # kafka-tools.sh sets pids.
client measure "$pairs" "$requests" "127.0.0.1:${kafka[ours]}" "${pids[0]}" "127.0.0.1:${kafka[peer]}" "${pids[1]}" |
    while read -r ours_ns peer_ns; do
        if [ "$row" = loaded ]; then
            pair 'CPU time of a lookup in a loaded log, against release 0.4.0 (lower is better)' µs \
                $((ours_ns / 1000)) $((peer_ns / 1000))
        else
            pair "first lookups, $what in a request, against a broker" 'a CPU second' \
                $((1000000000 / ours_ns)) $((1000000000 / peer_ns))
        fi
    done | table
