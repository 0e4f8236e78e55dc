#!/usr/bin/env bash
# Prints what Kafka traffic costs on AWS, by cause. Real clients use a real server. Its stores are in memory, count
# their requests, and answer as slowly as AWS. All workloads take about 40 minutes. docs/cost.md explains the method.
# usage: benchmarks/aws-bill.sh [--interval MS,…] [--slow-motion FACTOR] [WORKLOAD…]
set -euo pipefail
cd "$(dirname "$0")/.."

# BILL_CLASSPATH can name the classes and libraries without a build.
if [ -z "${BILL_CLASSPATH:-}" ]; then
  ./mvnw -q -B -DskipTests package -pl benchmarks -am >&2
  BILL_CLASSPATH='benchmarks/target/classes:benchmarks/target/lib/*'
fi

# A run is short. The optimising compiler would take more CPU time than it saves.
exec java -Xmx2g -Xms256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$BILL_CLASSPATH" \
  io.tidemark.benchmarks.bill.AwsBill "$@"
