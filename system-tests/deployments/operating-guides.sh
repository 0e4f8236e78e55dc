#!/usr/bin/env bash
# Runs the commands of the operating guides on the stack that infra/emulate.sh has applied, and removes the stack.
set -euo pipefail
directory=$(dirname "$TIDEMARK_APPLIED")
stack=$directory/modules/tidemark/examples/complete

# Nothing else changes the stack, so Terraform need not ask the emulator for each resource first.
export TF_CLI_ARGS_apply='-no-color -refresh=false' TF_CLI_ARGS_destroy='-no-color -refresh=false'

# The guides do not run the functions. The emulator gets their code with every apply, so use a small file.
export TF_VAR_package_file=$PWD/infra/modules/tidemark/tests/function.zip

. system-tests/deployments/guide-tools.sh

table=$(output table_name) bucket=$(output bucket_name)

past_days() {
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -cp 'storage/target/test-classes:storage/target/classes:server/target/local/lib/*' \
        system-tests/deployments/PastDays.java "$TIDEMARK_TEST_ENDPOINT" "$table" "$bucket" "$1"
}

# Prints the records of each partition of a topic in their order, without offsets.
records() {
    ./tidemark read "$1" --url "$api" | sed 's/\(.*\)"partition_id":\([0-9]*\),"offset":[0-9]*,/\2 \1/' | sort -s -n -k 1,1
}

# Writes records, and sets key and version to those of the last object.
write_orders() {
    local padding
    curl -sS -X DELETE "$api/v3/clusters/local/topics/orders" >/dev/null
    curl -fsS "$api/v3/clusters/local/topics" -H 'Content-Type: application/json' -d '{"topic_name":"orders"}' >/dev/null
    # Up to 4,000 bytes are stored in the table. A long, random key sends each record to the bucket.
    padding=$(head -c 6000 /dev/urandom | base64 | tr -d '\n')
    for number in 1 2 3; do
        curl -fsS "$api/v3/clusters/local/topics/orders/records" -H 'Content-Type: application/json' \
            -d "{\"key\":{\"type\":\"JSON\",\"data\":\"$padding\"},\"value\":{\"type\":\"JSON\",\"data\":$number}}" >/dev/null
    done
    read -r key version < <(aws s3api list-object-versions --bucket "$bucket" --output text \
        --query 'sort_by(Versions, &LastModified)[-1].[Key, VersionId]')
}

# The emulator ignores the time of a restore. So the guide restores from a copy of an earlier moment.
copy_table() {
    aws dynamodb restore-table-to-point-in-time --source-table-name "$table" --target-table-name "$1" \
        --use-latest-restorable-time >/dev/null
}

# Removes the objects that the sweep has deleted for good, as a bucket without versioning does.
forget_deleted_objects() {
    local deleted
    for deleted in $(aws s3api list-object-versions --bucket "$bucket" --output text --query 'DeleteMarkers[?IsLatest].Key'); do
        aws s3api list-object-versions --bucket "$bucket" --prefix "$deleted" --output text --query 'Versions[].[VersionId]' |
            xargs -n 1 aws s3api delete-object --bucket "$bucket" --key "$deleted" --version-id >/dev/null
    done
}

# Deletes all objects. One object can be restored only from the copy, the others only from versions.
lose_objects() {
    aws s3 mb s3://orders-copy >/dev/null
    aws s3 cp "s3://$bucket/$key" "s3://orders-copy/$key" >/dev/null
    aws s3 rm --recursive "s3://$bucket" >/dev/null
    aws s3api delete-object --bucket "$bucket" --key "$key" --version-id "$version" >/dev/null
    if aws s3 cp "s3://orders-copy/$key" "s3://$bucket/$key" >/dev/null 2>&1; then
        fail "the emulator does not apply the bucket's policy: a copy without --if-none-match was accepted"
    fi
    local status=0
    ./tidemark audit --table "$(output table_name)" --bucket "$bucket" >/dev/null || status=$?
    [ $status = 1 ] || fail "the audit does not notice that all objects are missing: its exit status is $status"
}

serve
start_gateway

write_orders
past_days friday
copy_table friday
records shipments >"$directory/shipments"
records payments >"$directory/payments-of-friday"
past_days weekend
records payments >"$directory/payments"
[ "$(wc -l <"$directory/payments")" = 4000 ] || fail "the topic payments lacks records"
copy_table yesterday
past_days last-day
./tidemark topics delete payments --yes --url "$api" >/dev/null
curl -fsS "$api/2015-03-31/functions/maintenance/invocations" -d '{"steps":["purge","sweep"]}' |
    grep '"failed":\[]' >/dev/null || fail "the sweep after the deletion has failed"

forget_deleted_objects

# For a table of the last day, the defaults must be enough, without steps 3 to 5.
free_port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
run_page docs/backup-and-restore.md "s/--source-table-name .table/--source-table-name yesterday/
    /^\*\*3\./,/^\*\*6\./d; /^\*\*7\./,/^## /d
    s/8089/$free_port/; s|/tmp/\([op][la]\)|$directory/\1|; s/--url .live/& --sign/"
records payments | cmp - "$directory/payments" || fail "the deleted topic has other records after its restore"

# A table of three days before needs each step.
lose_objects
run_page docs/backup-and-restore.md "s/--source-table-name .table/--source-table-name friday/; /^## Restore one/,/^## /d
    s/8089/$free_port/; s|/tmp/old|$directory/old|; s/--give-up\$/& --yes/; /y\/N/d"
aws dynamodb delete-table --table-name friday >/dev/null
aws dynamodb delete-table --table-name yesterday >/dev/null
aws s3 rb --force s3://orders-copy >/dev/null

kill "$server"
wait "$server" 2>/dev/null || true
serve
curl -fsS "$api/v3/clusters/local/topics/orders/partitions/0/records?offset=0&value_format=json" |
    grep '"data":1}.*"data":2}.*"data":3}' >/dev/null || fail "the restored records cannot be read"
[ "$(wc -l <"$directory/shipments")" = 400 ] || fail "the topic shipments lacks records"
records shipments | cmp - "$directory/shipments" || fail "the repair has not brought the last write of Friday back"
records payments | cmp - <(awk '++seen[$1] <= 800' "$directory/payments-of-friday") ||
    fail "the table from before the join has other records"
curl -fsS "$api/2015-03-31/functions/maintenance/invocations" -d '{}' |
    grep '"failed":\[]' >/dev/null || fail "maintenance fails with the restored table"
./tidemark topics delete payments --yes --url "$api" >/dev/null
./tidemark topics delete shipments --yes --url "$api" >/dev/null
run_page docs/reference/permissions.md
AWS_ACCESS_KEY_ID=AKIAUSER AWS_SESSION_TOKEN='' run_page docs/reference/permissions.md
AWS_ACCESS_KEY_ID=AKIAUSER AWS_SESSION_TOKEN='' docs/examples/request.py POST "$(output api_url)/v3/clusters/local/offsets:list" \
    '{"partitions":[{"topic_name":"orders","partition_id":0,"timestamp":-1}]}' |
    grep '"offset":3,' >/dev/null || fail "request.py cannot sign a path with a colon"
docs/examples/request.py DELETE "$(output api_url)/v3/clusters/local/topics/orders" >/dev/null
start_lambda
PYTHONPATH=$PWD/clients/python/src PYTHONDONTWRITEBYTECODE=1 run_page docs/first-day-on-aws.md
