#!/usr/bin/env bash
# Follows docs/kafka-clients.md, and runs the producers and consumers of docs/examples. Each consumer must print the records of both producers.
# usage: examples.sh PYTHON ADDRESS DIRECTORY URL     the directory has kafkajs in its node_modules
set -euo pipefail
python=$1 address=$2 directory=$3 url=$4

sed "s/127.0.0.1:9092/$address/" docs/kafka-clients.md >"$directory/guide.md"
TIDEMARK_URL=$url sh docs/session.sh "$directory/guide.md"

cp docs/examples/{produce,consume}.mjs "$directory"

"$python" docs/examples/produce.py "$address" >/dev/null
node "$directory/produce.mjs" "$address" >/dev/null

consume() {
    local printed
    exec 3< <(exec "$@" "$address")
    printed=$(head -n 3 <&3 | paste -sd ' ')
    kill $!
    [ "$printed" = 'tea milk coffee' ] || {
        echo "examples: $* has printed: $printed" >&2
        exit 1
    }
}
consume "$python" docs/examples/consume.py
consume node "$directory/consume.mjs"
echo "examples: the producers and consumers for Python and Node.js work"
