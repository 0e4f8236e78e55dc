#!/usr/bin/env bash
# Compares the speed of Tidemark, on disk and in memory, with a Kafka broker on the same machine. Uses Kafka's own
# performance tools, with records of 1,000 bytes, one partition and default settings. Prints the median of each ratio.
# usage: benchmarks/kafka-clients.sh [PAIRS] [RECORDS]
set -euo pipefail
cd "$(dirname "$0")/.."

pairs=${1:-5}
records=${2:-200000}
. benchmarks/kafka-tools.sh

declare -A ports=([disk]=19292 [memory]=19293 [broker]=19294)
./tidemark local --help > /dev/null # builds the server
start disk ./tidemark local --port 0 --kafka-port ${ports[disk]} --data "$work/data"
TIDEMARK_JAVA_OPTIONS=-Xmx3g start memory ./tidemark local --port 0 --kafka-port ${ports[memory]} --in-memory
cat > "$work/broker.properties" << PROPERTIES
process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=127.0.0.1:19295
listeners=PLAINTEXT://127.0.0.1:${ports[broker]},CONTROLLER://127.0.0.1:19295
controller.listener.names=CONTROLLER
log.dirs=$work/broker
offsets.topic.replication.factor=1
PROPERTIES
run kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAAAQ -c "$work/broker.properties" --standalone > "$work/format.log"
start broker java -Xmx3g -cp "$KAFKA_CLASSPATH" kafka.Kafka "$work/broker.properties"
is_open() {
  (: < "/dev/tcp/127.0.0.1/$1")
}
for port in "${ports[@]}"; do
  await is_open "$port"
done

# The first round only warms up.
echo "round  server  produce MB/s  consume MB/s"
for round in $(seq 0 "$pairs"); do
  for name in disk memory broker; do
    arguments=("${ports[$name]}" "t$round" "$records")
    sync # otherwise the broker's files are written to the disk while the next server is measured
    echo "$round $name $(produce "${arguments[@]}") $(consume "${arguments[@]}")"
  done
done | awk '{printf "%5d  %-6s  %12.1f  %12.1f\n", $1, $2, $3, $4; fflush()}' | tee "$work/results"

# Prints the median ratio of a server to the broker: SERVER COLUMN
median() {
  awk -v name="$1" -v column="$2" '
    $1 > 0 && $2 == name {own[$1] = $column}
    $1 > 0 && $2 == "broker" {print own[$1] / $column}' "$work/results" |
    sort -n | awk '{ratio[NR] = $1} END {printf "%.2f", ratio[int((NR + 1) / 2)]}'
}
for name in disk memory; do
  echo "$name to broker: produce $(median $name 3), consume $(median $name 4)"
done
