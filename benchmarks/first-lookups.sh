#!/usr/bin/env bash
# Compares the CPU time of time lookups after a restart, when each time is asked once. Checks each answer.
#
# usage: benchmarks/first-lookups.sh ROW [PAIRS [RECORDS [REQUESTS]]]     default: 5 pairs
#
# ROW        1 or 100: so many partitions in a request, in merged segments, against a broker.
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
    *) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2 && exit 2 ;;
esac
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/kafka-tools.sh

declare -A http=([ours]=19290) kafka=([ours]=19292 [peer]=19294)
measured_options=${TIDEMARK_JAVA_OPTIONS:-}
unset TIDEMARK_JAVA_OPTIONS

client() {
    run benchmarks/src/main/java/io/tidemark/benchmarks/FirstLookupReport.java "$partitions" "$records" "$@"
}

# Starts our server with these Java options, and then its peer.
start_both() {
    TIDEMARK_JAVA_OPTIONS=$1 start ours ./tidemark local --port "${http[ours]}" --kafka-port "${kafka[ours]}" \
        --data "${work:?}/ours" --maintenance-interval off
    start_broker
    await is_open "${kafka[peer]}"
    await grep -q 'is ready' "$work/ours.log"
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

fill_and_merge >&2
stop_servers
rm "$work"/*.log # They say that the servers are ready.
sync
start_both "$measured_options"

# shellcheck disable=SC2154 # kafka-tools.sh sets pids.
client measure "$pairs" "$requests" "127.0.0.1:${kafka[ours]}" "${pids[0]}" "127.0.0.1:${kafka[peer]}" "${pids[1]}" |
    while read -r ours_ns peer_ns; do
        pair "first lookups, $what in a request, against a broker" 'a CPU second' \
            $((1000000000 / ours_ns)) $((1000000000 / peer_ns))
    done | table
