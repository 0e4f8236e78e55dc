# To be sourced. Defines functions that start servers and run Kafka's performance tools. The servers stop when the shell
# exits.
. benchmarks/pairs.sh
work=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2> /dev/null || true; wait; rm -rf "$work"' EXIT

# The libraries of the system tests contain the broker and the tools. KAFKA_CLASSPATH can name them without a build.
if [ -z "${KAFKA_CLASSPATH:-}" ]; then
  ./mvnw -q -B test-compile dependency:build-classpath -Psystem-tests -pl system-tests -am -Dmdep.outputFile="$work/classpath" >&2
  KAFKA_CLASSPATH=$(< "$work/classpath")
fi
printf '.level=SEVERE\n' > "$work/logging"
run() {
  java -Xmx3g -Djava.util.logging.config.file="$work/logging" -cp "$KAFKA_CLASSPATH" "$@"
}

# Starts a server in the background: NAME COMMAND…
start() {
  "${@:2}" > "$work/$1.log" 2>&1 &
  pids+=($!)
}

# Stops all servers, and waits until they have ended.
stop_servers() {
  kill "${pids[@]}"
  wait "${pids[@]}" || true
  pids=()
}

# Prepares the files of a broker. It keeps what $work/broker.properties already has: PROTOCOL PORT [FORMAT_OPTION…]
format_broker() {
  cat >> "$work/broker.properties" << PROPERTIES
process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=127.0.0.1:19295
listeners=$1://127.0.0.1:$2,CONTROLLER://127.0.0.1:19295
controller.listener.names=CONTROLLER
log.dirs=$work/broker
offsets.topic.replication.factor=1
PROPERTIES
  run kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAAAQ -c "$work/broker.properties" --standalone "${@:3}" \
    > "$work/format.log"
}
start_broker() {
  start broker java -Xmx3g -cp "$KAFKA_CLASSPATH" kafka.Kafka "$work/broker.properties"
}

is_open() {
  (: < "/dev/tcp/127.0.0.1/$1")
}

# Repeats a command until it succeeds. Fails if a server has ended.
await() {
  until "$@" 2> /dev/null; do
    for pid in "${pids[@]}"; do
      kill -0 "$pid" || { tail "$work"/*.log >&2; exit 1; }
    done
    sleep 0.5
  done
}

# These functions print the MB per second of one run: PORT TOPIC RECORDS [OPTION…]
produce() {
  run org.apache.kafka.tools.ProducerPerformance --bootstrap-server "127.0.0.1:$1" --topic "$2" --num-records "$3" \
    --record-size 1000 --throughput -1 "${@:4}" | sed -n 's/.*(\(.*\) MB\/sec).*/\1/p' | tail -n 1
}
consume() {
  run org.apache.kafka.tools.ConsumerPerformance --bootstrap-server "127.0.0.1:$1" --topic "$2" --num-records "$3" \
    --hide-header --timeout 60000 "${@:4}" | awk -F ', ' 'NF > 8 {speed = $9} END {print speed}'
}
