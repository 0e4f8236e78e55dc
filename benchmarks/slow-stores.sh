#!/usr/bin/env bash
# Measures how fast one Kafka producer writes to one partition, if an object call takes 25 ms and an item call 5 ms.
# usage: benchmarks/slow-stores.sh [ROUNDS]
set -euo pipefail
cd "$(dirname "$0")/.."
. benchmarks/kafka-tools.sh

start slow java -Xmx4g -cp "system-tests/target/test-classes:$KAFKA_CLASSPATH" \
  io.tidemark.server.kafka.SlowStoreServer
await grep -q '^127.0.0.1:' "$work/slow.log"
port=$(sed -n 's/^127.0.0.1://p' "$work/slow.log")

echo "round  default settings MB/s  large batches MB/s"
for round in $(seq "${1:-5}"); do
  default=$(produce "$port" "default$round" 20000)
  large=$(produce "$port" "large$round" 200000 --command-property batch.size=1000000 linger.ms=100)
  printf '%5s  %21s  %18s\n' "$round" "$default" "$large"
done
