#!/usr/bin/env bash
# Prints the time, the CPU time and the allocated bytes with which a function searches compressed batches.
# Kafka's producer writes lines of JSON with 300 bytes: 3 to 5 in a batch, and in full batches. Then function.zip searches them, as in
# functions.sh. Needs Linux with taskset, moto, and no AWS account.
#
# usage: benchmarks/compressed-search.sh [ROUNDS]     default: 3
#
#   FUNCTION_OPTIONS    more options for their JVM, such as a profiler
#   NO_BUILD            set it if functions/target has the package and test-classpath
set -euo pipefail
rounds=${1:-3}
if [[ ! $rounds =~ ^[1-9][0-9]*$ ]]; then
    sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi
cd "$(dirname "$0")/.."
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT

[ -n "${NO_BUILD:-}" ] ||
    ./mvnw -q -B -DskipTests verify dependency:build-classpath -Dmdep.outputFile=target/test-classpath -pl functions -am >&2
classpath=functions/target/classes:functions/target/test-classes:$(cat functions/target/test-classpath)

# A local server writes the log, which the benchmark then copies into the emulator.
(
    ./tidemark local --data "$directory/data" --port 0 --kafka-port 0 --maintenance-interval off >"$directory/log" 2>&1 &
    trap 'kill $!; wait' EXIT
    until grep -qs 'for Kafka clients, at .* ' "$directory/log"; do
        kill -0 $!
        sleep 0.2
    done
    url=$(sed -n 's/^Tidemark is ready at \([^ ]*\) .*/\1/p' "$directory/log")
    for topic in zstd-small lz4-small zstd-full; do
        ./tidemark topics create $topic --partitions 1 -c retention.ms=-1 --url "$url" >&2
    done
    "$java" -cp "$classpath" io.tidemark.functions.shipped.ProducedOrders \
        "$(sed -n 's/.*for Kafka clients, at \([^ ]*\) .*/\1/p' "$directory/log")" >&2
    curl -sSf "$url/2015-03-31/functions/maintenance/invocations" -d '{"topics":["zstd-small","lz4-small","zstd-full"]}' >/dev/null
)

(
    export AWS_EC2_METADATA_DISABLED=true
    # shellcheck source=/dev/null
    . system-tests/shared/start-emulator
    "$java" "-Dfunction.options=${FUNCTION_OPTIONS:-}" -cp "$classpath" io.tidemark.functions.shipped.CompressedSearchBenchmark \
        functions/target "$directory/data" "$rounds" functions/target/function.zip
)
