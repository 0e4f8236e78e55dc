#!/usr/bin/env bash
# Compares the speed of Tidemark, on disk and in memory, with a Kafka broker on the same machine. Uses Kafka's own
# performance tools, with records of 1,000 bytes, one partition and default settings. Prints the median of each ratio.
# With "tls", all servers use TLS, logins and ACLs. With "lookups", it measures time lookups on disk instead.
# With "synced", the broker syncs before it answers; there is a row for each number in PRODUCERS (default: "1 8").
# SERVERS=disk leaves out the server in memory, which holds only about two million records.
# usage: benchmarks/kafka-clients.sh [PAIRS] [RECORDS] [tls|lookups|synced]
set -euo pipefail
cd "$(dirname "$0")/.."

pairs=${1:-5}
records=${2:-200000}
mode=${3:-}
read -ra servers <<< "${SERVERS:-disk memory}"
if [[ ! $mode =~ ^(tls|lookups|synced)?$ ]]; then
  echo "usage: $0 [PAIRS] [RECORDS] [tls|lookups|synced]" >&2
  exit 2
fi
. benchmarks/kafka-tools.sh

protocol=PLAINTEXT
server_options=()
format_options=()
touch "$work/client.properties" "$work/broker.properties"
if [ "$mode" = tls ]; then
  protocol=SASL_SSL
  openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=benchmark -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/key.pem" -out "$work/certificate.pem" 2> "$work/openssl.log"
  cat "$work/key.pem" "$work/certificate.pem" > "$work/both.pem"
  TIDEMARK_ADMIN_PASSWORD=$(openssl rand -hex 16)
  export TIDEMARK_ADMIN_PASSWORD
  server_options=(--tls-cert "$work/certificate.pem" --tls-key "$work/key.pem")
  format_options=(--add-scram "SCRAM-SHA-512=[name=admin,password=$TIDEMARK_ADMIN_PASSWORD]")
  jaas="org.apache.kafka.common.security.scram.ScramLoginModule required username=\"admin\" password=\"$TIDEMARK_ADMIN_PASSWORD\";"
  cat > "$work/client.properties" << PROPERTIES
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=$work/certificate.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=$jaas
PROPERTIES
  cat > "$work/broker.properties" << PROPERTIES
listener.security.protocol.map=SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
security.inter.broker.protocol=SASL_SSL
ssl.keystore.type=PEM
ssl.keystore.location=$work/both.pem
ssl.truststore.type=PEM
ssl.truststore.location=$work/certificate.pem
sasl.enabled.mechanisms=SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=$jaas
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin;User:ANONYMOUS
PROPERTIES
fi

declare -A ports=([disk]=19292 [memory]=19293 [broker]=19294)
./tidemark local --help > /dev/null # builds the server
start disk ./tidemark local --port 0 --kafka-port "${ports[disk]}" --data "$work/data" "${server_options[@]}"
if [[ ${servers[*]} = *memory* ]]; then
  TIDEMARK_JAVA_OPTIONS=-Xmx6g start memory ./tidemark local --port 0 --kafka-port "${ports[memory]}" --in-memory \
    "${server_options[@]}"
fi
format_broker "$protocol" "${ports[broker]}" "${format_options[@]}"
start_broker
for name in "${servers[@]}" broker; do
  await is_open "${ports[$name]}"
done

if [ "$mode" = lookups ]; then
  run benchmarks/src/main/java/io/tidemark/benchmarks/TimeLookupReport.java "$pairs" "$records" \
    "127.0.0.1:${ports[disk]}" "127.0.0.1:${ports[broker]}" | table
  exit
fi
if [ "$mode" = synced ]; then
  for producers in ${PRODUCERS:-1 8}; do
    run benchmarks/src/main/java/io/tidemark/benchmarks/SyncedProduceReport.java "$pairs" "$records" "$producers" \
      "127.0.0.1:${ports[disk]}" "127.0.0.1:${ports[broker]}"
  done | table
  exit
fi

declare -A produced consumed place=([disk]='' [memory]=' in memory')
for round in $(seq 0 "$pairs"); do
  for name in $(in_turns "$round" "${servers[@]}" broker); do
    arguments=("${ports[$name]}" "t$round" "$records" --command-config "$work/client.properties")
    sync # otherwise the broker's files are written to the disk while the next server is measured
    produced[$name]=$(produce "${arguments[@]}")
    consumed[$name]=$(consume "${arguments[@]}")
  done
  # The first round only warms up.
  ((round > 0)) || continue
  for name in "${servers[@]}"; do
    what="${records/%000/,000} records${place[$name]}${mode:+ with TLS}, against a broker"
    pair "produce $what" MB/s "${produced[$name]}" "${produced[broker]}"
    pair "consume $what" MB/s "${consumed[$name]}" "${consumed[broker]}"
  done
done | table
