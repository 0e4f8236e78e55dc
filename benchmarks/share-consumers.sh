#!/usr/bin/env bash
# Compares the share consumers of Tidemark on disk with those of a Kafka broker on the same machine. Uses Kafka's own
# performance tool, with records of 1,000 bytes in one partition. There is a row for each number in CONSUMERS (default:
# "1 8").
# usage: benchmarks/share-consumers.sh [PAIRS] [RECORDS]
set -euo pipefail
cd "$(dirname "$0")/.."

pairs=${1:-5}
records=${2:-600000}
# shellcheck source=/dev/null
. benchmarks/kafka-tools.sh

declare -A ports=([disk]=19292 [broker]=19294) consumed
./tidemark local --help > /dev/null # builds the server
start disk ./tidemark local --port 0 --kafka-port "${ports[disk]}" --data "${work:?}/data"
printf 'share.coordinator.state.topic.%s=1\n' replication.factor min.isr > "$work/broker.properties"
format_broker PLAINTEXT "${ports[broker]}"
start_broker
for name in disk broker; do
  await is_open "${ports[$name]}"
  # The tool's time includes the join. All rounds use one group, whose members then get their partition at once.
  run org.apache.kafka.tools.ConfigCommand --bootstrap-server "127.0.0.1:${ports[$name]}" --alter --group shared \
    --add-config share.auto.offset.reset=earliest,share.assignment.interval.ms=0 > /dev/null
done

# Prints the MB per second of one run, or nothing if records are missing: PORT CONSUMERS
share() {
  run org.apache.kafka.tools.ShareConsumerPerformance --bootstrap-server "127.0.0.1:$1" --topic shared --group shared \
    --num-records "$records" --threads "$2" --hide-header --timeout 120000 |
    awk -F ', ' -v records="$records" 'NF == 7 && $6 >= records {print $4}'
}

for consumers in ${CONSUMERS:-1 8}; do
  for round in $(seq 0 "$pairs"); do
    for name in $(in_turns "$round" disk broker); do
      produce "${ports[$name]}" shared "$records" > /dev/null
      sync # otherwise the broker's files are written to the disk during the measurement
      consumed[$name]=$(share "${ports[$name]}" "$consumers")
    done
    # The first round only warms up.
    ((round > 0)) || continue
    pair "share consumers: $consumers, against a broker" MB/s "${consumed[disk]}" "${consumed[broker]}"
  done
done | table
