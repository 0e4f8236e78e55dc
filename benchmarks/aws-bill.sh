#!/usr/bin/env bash
# Prints what Kafka traffic costs on AWS, by cause. Real clients use a real server. Its stores are in memory, count
# their requests, and respond as slowly as AWS. benchmarks/README.md explains the method.
# usage: benchmarks/aws-bill.sh [OPTION…] [WORKLOAD…]
#   --interval MS,…       the commit intervals (default 250,1000)
#   --max-early-flushes N the servers' cap on early flushes (default: none)
#   --servers N,…         the numbers of servers (default 1)
#   --library NAME,…      for clients that wait: java (default), librdkafka, idempotent-librdkafka or kafkajs
#   --capacity PERCENT    runs each workload again, provisioned with this share of the write units that it needed
#   --slow-motion FACTOR  multiplies all delays, intervals and client timers (the default depends on the workload)
#   --jobs N              the number of runs in parallel (default 1)
#   --brief               only shows that the runs work; their figures are wrong
# Streams (default 1 to 5):
#   1, 2, 3, 4, 5, 6-fifth (a fifth of workload 6), 6-fifth-crowded (with 20 producers), rdkafka-2, rdkafka-3,
#   rdkafka-idempotent-2, rdkafka-idempotent-3, rdkafka-lanes-3, rdkafka-wide-100, rdkafka-wide (200 partitions),
#   rdkafka-wide-400, rdkafka-wide-lanes, 2-one-in-flight (as Kafka Connect sends)
# Irregular traffic ("irregular" names all):
#   timer, bursts, short (connections of ten seconds)
# Clients that wait ("all-waiting" names all, "waiting" one of each kind). They fail below half their rate at interval 0:
#   get-1, get-4, get-work, get-tenth, shared-{2,8,32}, shared-{2,8,32}-{work,tenth}, lists, commit-each,
#   backlog-{none,gzip,snappy,lz4,zstd}-{1,6,100}, bulk-1, bulk-5, bulk-gzip, and old-shared-8 and old-backlog on
#   connections that were used for a stream before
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

if [[ "$*" = *kafkajs* ]]; then
  export NODE_PATH=$PWD/benchmarks/target/kafkajs/node_modules
  [ -d "$NODE_PATH/kafkajs" ] ||
    npm install --loglevel error --ignore-scripts --no-audit --no-fund --prefix "${NODE_PATH%/*}" kafkajs@2.2.4 >&2
fi

# The stores keep all records in the heap.
# A run is short. The optimising compiler would take more CPU time than it saves.
exec java -Xmx6g -Xms512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$BILL_CLASSPATH" \
  io.tidemark.benchmarks.bill.AwsBill "$@"
