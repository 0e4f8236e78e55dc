#!/usr/bin/env bash
# Prints what Kafka traffic costs on AWS, by cause. Real clients use a real server. Its stores are in memory, count
# their requests, and answer as slowly as AWS. All workloads take more than an hour. docs/cost.md explains the method.
# usage: benchmarks/aws-bill.sh [--interval MS,…] [--slow-motion FACTOR] [WORKLOAD…]
#   --interval     the commit intervals (default 250,1000)
#   --slow-motion  multiplies all delays, intervals and client timers (the default depends on the workload)
#   WORKLOAD       1 to 5, get-1, get-4, get-work, shared-2, shared-8, shared-32, lists, bulk-gzip, bulk-5, bulk-1,
#                  commit-each, rdkafka-2, rdkafka-3, rdkafka-idempotent-2, rdkafka-idempotent-3 or rdkafka-wide
#                  (default all)
set -euo pipefail

# The build takes minutes, so the help comes before it.
for argument in "$@"; do
  if [ "$argument" = --help ] || [ "$argument" = -h ]; then
    sed -n '2,/^set /s/^# //p' "$0"
    exit
  fi
done
cd "$(dirname "$0")/.."

# BILL_CLASSPATH can name the classes and libraries without a build.
if [ -z "${BILL_CLASSPATH:-}" ]; then
  ./mvnw -q -B -DskipTests package -pl benchmarks -am >&2
  BILL_CLASSPATH='benchmarks/target/classes:benchmarks/target/lib/*'
fi

# A run is short. The optimising compiler would take more CPU time than it saves.
exec java -Xmx2g -Xms256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$BILL_CLASSPATH" \
  io.tidemark.benchmarks.bill.AwsBill "$@"
