#!/usr/bin/env bash
# Prints the second table of docs/reference/benchmarks.md: a real server whose stores answer as slowly as we assume for AWS, in turns
# with the bare calls to these stores. The single pairs go to standard error. Needs a quiet machine, and no AWS account.
#
# usage: benchmarks/aws-latencies.sh [PAIRS]     default: 5. With NO_BUILD=1, it uses the last build.
#
# The reads by key need 11 GB of memory. KEYED_RECORDS, a multiple of 80000, gives them fewer than ten million records.
set -euo pipefail
pairs=${1:-5}
if [[ ! $pairs =~ ^[1-9][0-9]*$ ]]; then
    sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/pairs.sh
[[ ${NO_BUILD:-} ]] || ./mvnw -q -B -DskipTests package -pl benchmarks -am >&2

# These are the start script's options for a server, but the heap also holds the stores.
for report in AwsLatencyReport CopyReport; do
    java -Xmx11g -Xmn128m -XX:+UseSerialGC -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 "-Dkeyed.records=${KEYED_RECORDS:-10000000}" \
        -cp 'benchmarks/target/classes:benchmarks/target/lib/*' "io.tidemark.benchmarks.$report" "$pairs"
done | table | sed '1s/| peer |/| bare store calls |/'
