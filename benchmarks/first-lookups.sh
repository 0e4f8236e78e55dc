#!/usr/bin/env bash
# Compares the CPU time of time lookups with a broker's, after a restart, when each time is asked once. Checks each answer.
# Prints a row with the steps that the clean stop has kept, and one without them.
#
# usage: benchmarks/first-lookups.sh ROW [PAIRS [RECORDS]]     default: 5 pairs
#
# ROW        plain: batches of 16 KB. zstd: batches of 900 KB before compression. wide: 1,000 partitions in a request.
# RECORDS    in each partition
#
# TIDEMARK_JAVA_OPTIONS applies only to this clone's server after the restarts, so that a profile shows the lookups.
set -euo pipefail
row=${1:-} pairs=${2:-5}
case $row in
    plain) partitions=1 records=${3:-200000} codec=none what='small plain batches' ;;
    zstd) partitions=1 records=${3:-400000} codec=zstd what='zstd batches of 900 KB' ;;
    wide) partitions=1000 records=${3:-200} codec=none what='each of 1,000 partitions in a request' ;;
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
        client fill "127.0.0.1:${kafka[$name]}" "$codec"
    done
    # Maintenance merges a partition with few batches only after a day.
    [ "$row" != wide ] || return 0
    curl -sSf "http://127.0.0.1:${http[ours]}/2015-03-31/functions/maintenance/invocations" -d '{"topics":["times"]}' \
        -o "$work/maintenance.json"
    client check-merged "127.0.0.1:${kafka[ours]}" || { cat "$work/maintenance.json" && exit 1; }
}

# Starts the stopped servers, and prints the pairs of a row: NAME
measure() {
    rm "$work"/*.log # They say that the servers are ready.
    sync
    start_both "$measured_options"
    # shellcheck disable=SC2154 # kafka-tools.sh sets pids.
    client measure "$pairs" "127.0.0.1:${kafka[ours]}" "${pids[0]}" "127.0.0.1:${kafka[peer]}" "${pids[1]}" |
        while read -r ours_ns peer_ns; do
            pair "$1, against a broker" 'a CPU second' $((1000000000 / ours_ns)) $((1000000000 / peer_ns))
        done
    stop_servers
}

fill_and_merge >&2
stop_servers
measure "first lookups, $what" >"$work/pairs"
rm "$work/ours/time-steps"
measure "the same without steps" >>"$work/pairs"
table <"$work/pairs"
