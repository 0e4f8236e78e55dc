#!/usr/bin/env bash
# Starts a server with TLS. Each client logs in with each mechanism that it has, produces, and consumes in a group.
# usage: logins.sh PYTHON NEW_DIRECTORY SERVER_COMMAND…
set -euo pipefail
python=$1
directory=$2
clients=$(dirname "$0")
trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2; cat "$directory/server.err" >&2' ERR
mkdir "$directory"

certificate() {
    openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj "/CN=$1" \
        -keyout "$directory/$1.key" -out "$directory/$1.pem" "${@:2}" 2>"$directory/server.err"
}
certificate ca
certificate server -CA "$directory/ca.pem" -CAkey "$directory/ca.key" \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:localhost

export CA=$directory/ca.pem PASSWORD=secret-of-admin TOKEN
TOKEN=$(node "$clients/token.js" "$directory/jwks.json")
: >"$directory/server.out"
TIDEMARK_ADMIN_PASSWORD=$PASSWORD "${@:3}" --in-memory --port 0 --kafka-port 0 \
    --tls-cert "$directory/server.pem" --tls-key "$directory/server.key" \
    --oidc-issuer https://issuer.example.com --oidc-audience tidemark --oidc-jwks "$directory/jwks.json" \
    >"$directory/server.out" 2>"$directory/server.err" &
server=$!
trap 'kill $server; wait' EXIT
until grep -q 'for Kafka clients, at .* ' "$directory/server.out"; do
    kill -0 $server
    sleep 0.2
done
address=$(sed -n 's/.*for Kafka clients, at \([^ ]*\) .*/\1/p' "$directory/server.out")

with_kcat() {
    local login=(-b "$address" -q -m 300 -X security.protocol=SASL_SSL -X ssl.ca.location="$CA"
        -X sasl.mechanism=PLAIN -X sasl.username=admin -X sasl.password="$PASSWORD")
    seq 3 | kcat "${login[@]}" -P -t kcat
    [ "$(kcat "${login[@]}" -G kcat -X auto.offset.reset=earliest -c 3 kcat)" = "$(seq 3)" ]
    echo "kcat over TLS: PLAIN"
}
with_kcat &
kcat=$!
# It also gives the token's user its rights.
"$python" "$clients/logins.py" "$address"
node "$clients/logins.js" "$address"
wait $kcat
if grep -vF ' INFO io.tidemark.changes ' "$directory/server.err" >&2; then exit 1; fi
