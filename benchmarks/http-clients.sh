#!/usr/bin/env bash
# Compares the clients for Python, TypeScript and Java with kafka-python, kafkajs and Kafka's Java client. Each writes and
# reads records of 200 bytes, against the same local server on disk. Also compares the start of a program that imports a
# client with that of an empty one. Needs the jar of the Java client, and Debian's package python3-kafka.
# usage: benchmarks/http-clients.sh [PAIRS [RECORDS]]
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/pairs.sh
pairs=${1:-5} records=${2:-200000}

work=$(mktemp -d)
./tidemark local --port 0 --kafka-port 0 --data "$work/log" >"$work/out" 2>"$work/err" &
server=$!
trap 'kill "$server"; wait "$server" || true; rm -rf "$work"' EXIT
.ci/package-clients "$work" >&2
python=$(.ci/package-clients --python)
"$python" -m pip install --quiet --no-index --no-deps --target "$work/python" "$work"/*.whl
npm install --silent --no-audit --no-fund --prefix "$work" "$work"/*.tgz kafkajs@2
cp benchmarks/http-clients/rate.mjs "$work"
until grep -q ready "$work/out"; do
    kill -0 "$server" || { cat "$work/err" >&2 && exit 1; }
    sleep 0.2
done
TIDEMARK_URL=$(sed -n 's/^Tidemark is ready at \([^ ]*\) .*/\1/p' "$work/out")/v3/clusters/local
KAFKA=$(sed -n 's/.*for Kafka clients, at \([^ ]*\) .*/\1/p' "$work/out")
kafka_python=$(${TIDEMARK_CLIENT_PYTHON:-/usr/bin/python3} -c 'import kafka; print(kafka.__path__[0])')
ln -s "$kafka_python" "$work/python/kafka"
unset NODE_EXTRA_CA_CERTS # reading them would be most of the start of Node.js
export TIDEMARK_URL KAFKA PYTHONPATH=$work/python KAFKAJS_NO_PARTITIONER_WARNING=1
class_path="server/target/local/lib/*:$work"
javac -nowarn -cp "$class_path" -d "$work" benchmarks/http-clients/Rate.java

# Prints the records that are written in a second, and those that are read: LANGUAGE ours|peer TOPIC
rates() {
    ./tidemark topics create "$3" >/dev/null
    case $1 in
        Python) "$python" benchmarks/http-clients/rate.py "$2" "$3" "$records" ;;
        TypeScript) node "$work/rate.mjs" "$2" "$3" "$records" ;;
        Java) java -cp "$class_path" Rate "$2" "$3" "$records" 2>/dev/null ;;
    esac
}

# Prints the mean milliseconds of ten runs of a command.
start_ms() {
    local began=$EPOCHREALTIME
    for _ in $(seq 10); do (cd "$work" && "$@"); done
    awk "BEGIN { print ($EPOCHREALTIME - $began) * 100 }"
}

declare -A peers=([Python]=kafka-python [TypeScript]=kafkajs [Java]="Kafka's client") written fetched
{
    for language in Python TypeScript Java; do
        for round in $(seq 0 "$pairs"); do
            for side in $(in_turns "$round" ours peer); do
                read -r "written[$side]" "fetched[$side]" < <(rates $language "$side" "$language-$side-$round")
            done
            ((round > 0)) || continue # warms the server up
            pair "$language client writes, against ${peers[$language]}" 'a second' "${written[ours]}" "${written[peer]}"
            pair "$language client reads, against ${peers[$language]}" 'a second' "${fetched[ours]}" "${fetched[peer]}"
        done
    done
    for _ in $(seq "$pairs"); do
        pair 'start of Python with the client imported, against none (lower is better)' ms \
            "$(start_ms "$python" -c 'import tidemark')" "$(start_ms "$python" -c pass)"
        pair 'start of Node.js with the client imported, against none (lower is better)' ms \
            "$(start_ms node --input-type=module -e 'import "tidemark"')" "$(start_ms node --input-type=module -e 0)"
    done
} | table
