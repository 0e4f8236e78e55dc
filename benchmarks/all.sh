#!/usr/bin/env bash
# Measures each row of the tables in docs/reference/benchmarks.md in turns with its peer, and prints both tables. The single pairs
# go to standard error. Needs a quiet machine, 20 GB of disk, the git history, kcat, openssl, npm, and Debian's
# packages apache2-utils and python3-kafka.
#
# usage: benchmarks/all.sh [PAIRS]     default: 5
set -euo pipefail
pairs=${1:-5}
if [[ ! $pairs =~ ^[1-9][0-9]*$ ]]; then
    sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi
for tool in ab curl kcat npm openssl; do
    command -v $tool >/dev/null || { echo "$tool is missing. On Debian: apt-get install ${tool/#ab/apache2-utils}" >&2 && exit 1; }
done
"${TIDEMARK_CLIENT_PYTHON:-/usr/bin/python3}" -c 'import kafka' 2>/dev/null ||
    { echo "kafka-python is missing. On Debian: apt-get install python3-kafka" >&2 && exit 1; }
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/kafka-tools.sh
export KAFKA_CLASSPATH SERVERS=disk
./mvnw -q -B -DskipTests package -pl benchmarks -am >&2

measure() {
    # Short runs vary most, and cost little.
    benchmarks/kafka-clients.sh $((3 * pairs)) 60000
    export NO_HEADER=1
    benchmarks/kafka-clients.sh "$pairs" 600000
    benchmarks/kafka-clients.sh "$pairs" 100000 synced
    benchmarks/kafka-clients.sh "$pairs" 200000 tls
    benchmarks/kafka-clients.sh "$pairs" 200000 lookups
    benchmarks/share-consumers.sh "$pairs"
    for row in plain zstd wide; do
        benchmarks/first-lookups.sh "$row" "$pairs"
    done
    benchmarks/commands.sh 1000 1000 "$pairs"
    benchmarks/small-appends.sh "$pairs"
    benchmarks/conditional-writes.sh "$pairs"
    benchmarks/http-clients.sh "$pairs"
    java -Xmx1g -Xmn128m -XX:+UseSerialGC -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 \
        -cp 'benchmarks/target/classes:benchmarks/target/lib/*' io.tidemark.benchmarks.TableCopyReport "$pairs" | table
}

{
    NO_BUILD=1 benchmarks/aws-latencies.sh "$pairs"
    echo
    measure
} >"${work:?}/table"
echo "The run took $((SECONDS / 60)) minutes." >&2
cat "$work/table"
