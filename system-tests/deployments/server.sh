#!/usr/bin/env bash
# Follows docs/servers-on-aws.md on an emulator, and runs the commands of the task definition without containers. Then
# compares the server's role with its calls. Start it with: system-tests/deployments/run server
#
# The task runs at localhost and on free ports. Everything else is as Terraform has applied it.
set -euo pipefail
cd "$(dirname "$0")/../.."
root=$PWD
java=${JAVA_HOME:+$JAVA_HOME/bin/}java

export AWS_ACCESS_KEY_ID=guide AWS_SECRET_ACCESS_KEY=secret AWS_ENDPOINT_URL=$TIDEMARK_TEST_ENDPOINT
export AWS_REGION=eu-central-1 AWS_DEFAULT_REGION=eu-central-1 AWS_EC2_METADATA_DISABLED=true
export name=orders

fail() {
    echo "server: $1" >&2
    exit 1
}

# Prints the block of the guide that has the given text.
guide() {
    awk -v text="$1" '/^```/ { if (index(block, text)) { printf "%s", block; exit found = 1 } block = ""; next }
        { block = block $0 "\n" } END { exit !found }' "$root/docs/servers-on-aws.md" || echo "echo 'The guide has no block with $1'; exit 1"
}

if [ -z "${TIDEMARK_APPLIED:-}" ]; then
    directory=$(mktemp -d)
    trap 'rm -rf "$directory"' EXIT
    export certificates=$directory/certificates
    { guide 'openssl genpkey' && guide subjectAltName && guide put-parameter; } |
        sed 's/subjectAltName=/&DNS:localhost,/' | bash -e >"$directory/log" 2>&1 || fail "$(cat "$directory/log")"
    TF_VAR_certificate_folder=$certificates TF_VAR_archive_file=$(echo "$root"/server/target/tidemark-*.tar.gz) \
        infra/emulate.sh --server "$TIDEMARK_TEST_ENDPOINT" system-tests/deployments/server.sh
    exit
fi

directory=$(dirname "$certificates")
volume=$directory/volume
mkdir "$volume"
process=

# Stands for the metadata that ECS serves to a task.
mkdir "$directory/metadata"
echo '{"AvailabilityZone":"eu-central-1b"}' >"$directory/metadata/task"
python3 -u -m http.server --bind 127.0.0.1 --directory "$directory/metadata" 0 >"$directory/metadata.log" 2>&1 &
metadata=$!
trap 'kill "$metadata"; [ -z "$process" ] || { tail -n 30 "$directory/log"; kill "$process" && wait; } >&2' EXIT

output() {
    python3 -c 'import json, sys; print(json.load(open(sys.argv[1]))["values"]["outputs"][sys.argv[2]]["value"])' \
        "$TIDEMARK_APPLIED" "$1"
}

# Waits until the command succeeds, while the started process runs.
await() {
    local end=$((SECONDS + 300))
    until "$@" 2>/dev/null; do
        kill -0 "$process" 2>/dev/null || fail "the server has stopped before: $*"
        ((SECONDS < end)) || fail "not after five minutes: $*"
        sleep 1
    done
}

stop() {
    kill "$process"
    wait "$process" || [ $? = 143 ] || fail "the server did not stop on SIGTERM: $(cat "$directory/log")"
    process=
}

read -r http_port kafka_port < <(python3 -c '
import socket
print(*(each.getsockname()[1] for each in [socket.create_server(("", 0)) for _ in range(2)]))')

process=$metadata await grep -q ' port ' "$directory/metadata.log"
metadata_url=http://127.0.0.1:$(sed -n 's/.* port \([0-9]*\) .*/\1/p' "$directory/metadata.log")

# The emulator records the calls with this access key.
task() {
    cd "$volume"
    exec "$root/system-tests/deployments/ecs-task.py" "$TIDEMARK_APPLIED" "$1" "$2" \
        HOSTNAME=localhost BOOTSTRAP_HOST=localhost \
        "HTTP_PORT=$http_port" "KAFKA_PORT=$kafka_port" AWS_ACCESS_KEY_ID=recorded AWS_SECRET_ACCESS_KEY=secret \
        AWS_EC2_METADATA_DISABLED=true "AWS_ENDPOINT_URL=$TIDEMARK_TEST_ENDPOINT" \
        "ECS_CONTAINER_METADATA_URI_V4=$metadata_url"
}

is_healthy() {
    (task server health)
}

# Replaces the addresses of AWS by those of the task.
at_localhost() {
    sed "s/kafka\.$name\.internal:9092/localhost:$kafka_port/; s/kafka\.$name\.internal:8080/localhost:$http_port/"
}

# Does the work of the functions: leaves 20 records in a segment, and one in an object of its own.
write_old_records() {
    local url=http://127.0.0.1:$http_port
    : >"$directory/log"
    "$volume/functions/tidemark" server --port "$http_port" --kafka-port 0 \
        --table "$(output table_name)" --bucket "$(output bucket_name)" >"$directory/log" 2>&1 &
    process=$!
    await grep -q 'is ready' "$directory/log"
    post() {
        curl -fsS "$url/$1" -H 'Content-Type: application/json' -d "$2" >/dev/null
    }
    post v3/clusters/local/topics '{"topic_name":"old","configs":[{"name":"segment.bytes","value":"1048576"}]}'
    for number in $(seq 21); do
        [ "$number" != 21 ] || post 2015-03-31/functions/maintenance/invocations '{"topics":["old"]}'
        post v3/clusters/local/topics/old/records \
            "{\"value\":{\"type\":\"STRING\",\"data\":\"$(head -c 75000 /dev/urandom | base64 | tr -d '\n')\"}}"
    done
    stop
}

if grep -qF "$(sed -n 2p "$certificates/server.key")" "$(dirname "$TIDEMARK_APPLIED")"/modules/tidemark/examples/server/*.tfstate; then
    fail "Terraform's state has the key"
fi

(task fetch command) || fail "the first container has failed"
mkdir "$volume/functions"
tar -xzf "$volume/archive.tar.gz" --strip-components=1 -C "$volume/functions"
write_old_records

! is_healthy 2>/dev/null || fail "the health check passes without a server"
(task server command) >"$directory/log" 2>&1 &
process=$!
await is_healthy
echo "server: the task has fetched its archive, has started, and is healthy"

(cd "$volume/functions" && guide 'users add admin' | bash -e) >/dev/null
password=$(cat "$certificates/admin-password")
export password
topics=$(output server_url | at_localhost)/v3/clusters/local/topics
https() {
    curl -fsS --cacert "$certificates/ca.pem" -u "admin:$password" "$@" >/dev/null
}
await https "$topics"

# By default, kcat waits only five seconds for metadata or a commit, which is too short on a busy machine.
kcat() {
    timeout 300 kcat -m 120 "$@"
}
export -f kcat

cd "$certificates"
output librdkafka_settings | at_localhost >kcat.conf
guide 'kcat -F' | at_localhost | bash -e >"$directory/answer" 2>&1 || fail "$(cat "$directory/answer")"
grep -qx hello "$directory/answer" || fail "kcat did not read its record: $(cat "$directory/answer")"

output java_settings | at_localhost | sed "s/USER/admin/; s/PASSWORD/$password/" >java.properties
"$java" -XX:TieredStopAtLevel=1 -cp "$volume/tidemark/lib/*" "$root/system-tests/deployments/ReadWithSettings.java" \
    java.properties greetings >"$directory/answer" 2>&1 || fail "$(cat "$directory/answer")"
grep -qx hello "$directory/answer" || fail "the Java client did not read the record: $(cat "$directory/answer")"
echo "server: kcat and the Java client work with the module's settings"

aws dynamodb get-item --table-name "$(output table_name)" --key '{"pk":{"S":"N"},"sk":{"S":"server#1"}}' \
    --query Item.rack.S --output text | grep -qx eu-central-1b || fail "the server's rack is not the zone of its task"

# More work, so that the server needs each of its permissions. zstd needs a library with native code.
[ "$(kcat -F kcat.conf -q -C -t old -e | wc -l)" = 21 ] || fail "kcat did not read the 21 old records"
head -c 75000 /dev/urandom | base64 | kcat -F kcat.conf -q -P -t old -z zstd -X transactional.id=kcat
https "$topics/old/partitions"
https -X DELETE "$topics/greetings"

healthy=$(sed -n 's/.*\$\.message = \\"\([^\\]*healthy\)\\".*/\1/p' "$TIDEMARK_APPLIED")
await grep -qF "\"message\":\"$healthy\"" "$directory/log"
stop
python3 -c 'import json, sys; [json.loads(line) for line in sys.stdin]' <"$directory/log" ||
    fail "the log is not JSON: $(cat "$directory/log")"
! grep -F '"level":"ERROR"' "$directory/log" || fail "the log has errors"
echo "server: its log is JSON, and has the line that the alarm counts"

cd "$root"
curl -fsS "$TIDEMARK_TEST_ENDPOINT/_recorded" >"$directory/calls"
target=functions/target
"$java" -cp "$target/test-classes:$target/classes:$target/lib/*" \
    io.tidemark.functions.shipped.TerraformRolesCheck "$TIDEMARK_APPLIED" --server "$directory/calls"
