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

# The emulator ignores the time of a restore. So the pages restore from a copy of an earlier moment.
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

# Creates the table that "tidemark restore" would create for a time. Sets time and restored.
# usage: restore_from SOURCE restored|rescue TIME
restore_from() {
    time=$(date -u -d "$3" +%FT%TZ)
    restored=$table-$2-${time//[-:]/}
    aws dynamodb restore-table-to-point-in-time --source-table-name "$1" --target-table-name "$restored" \
        --use-latest-restorable-time >/dev/null
}

# Runs the sections of the guide that a sed script leaves. Of a restore to a time, the guide shows only some lines. The second
# argument matches their beginnings, and restore.out gets all lines.
run_guide() {
    run_page docs/backup-and-restore.md "$1
        s/bucket=orders-log-1234/bucket=$bucket/; s/^The table orders-log is/The table $table is/; s/orders-log-[a-z]*-20261130T080000Z/$restored/
        s|^. terraform|& -chdir=$stack|
        /^. .\/tidemark restore.*--time/s#\$# 2>\&1 | tee $directory/restore.out | grep -E '^($2|tidemark:)'#
        /^. .\/tidemark load/s/\$/ 2>\&1 | tail -n 1/
        /^. terraform/{n;b;}
        /^…\$/d"
}

serve_again() {
    kill "$server"
    wait "$server" 2>/dev/null || true
    serve
}

# Checks that the deployment has the records of Friday, and can maintain them.
expect_friday() {
    serve_again
    curl -fsS "$api/v3/clusters/local/topics/orders/partitions/0/records?offset=0&value_format=json" |
        grep '"data":1}.*"data":2}.*"data":3}' >/dev/null || fail "the restored records cannot be read"
    [ "$(wc -l <"$directory/shipments")" = 400 ] || fail "the topic shipments lacks records"
    records shipments | cmp - "$directory/shipments" || fail "the repair has not brought the last write of Friday back"
    records payments | cmp - <(awk '++seen[$1] <= 800' "$directory/payments-of-friday") ||
        fail "the table from before the join has other records"
    curl -fsS "$api/2015-03-31/functions/maintenance/invocations" -d '{}' |
        grep '"skipped":\[],"failed":\[]' >/dev/null || fail "maintenance is paused or fails with the restored table"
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

# The defaults must be enough to rescue a topic of the last day.
restore_from yesterday rescue '23 hours ago'
TIDEMARK_URL=$api run_guide "/^## Restore on AWS/,\$d; s/--time -2h/--time $time/; s|payments.jsonl|$directory/rescued.jsonl|" 'saved'
records payments | cmp - "$directory/payments" || fail "the deleted topic has other records after its rescue"
./tidemark topics delete payments --yes --url "$api" >/dev/null

# A table of three days before needs each step by hand. Its switch comes last.
lose_objects
free_port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
run_page docs/reference/recovery.md "s/--source-table-name .table/--source-table-name friday/; /^\*\*7\./,\$d
    s/^. time=[^ ]*/\$ time=$(date -u -d '3 days ago' +%FT%TZ)/; s/8089/$free_port/; s#/tmp/\(old\|present\|copied\)#$directory/\1#g
    s/--give-up\$/& --yes/; /y\/N/d"
aws s3 rb --force s3://orders-copy >/dev/null

# The guide restores the same time with one command, after the bucket has lost its objects again.
aws s3 rm --recursive "s3://$bucket" >/dev/null
restore_from friday restored '3 days ago'
first=$restored
echo "module \"tidemark\" { table_name = \"$first\" }" >"$stack/restore_override.tf"
run_guide "/^## Restore one/,/^## Restore on AWS/d; /^## Restore a second/,\$d; s/'2026-11-30 08:00' --give-up/$time --give-up --yes/
    /y\/N/d" 'in all|findings'
expect_friday

# The second restore goes to a later time, and switches with the commands that it prints.
restore_from yesterday restored '23 hours ago'
run_guide "1,/^## Restore a second/d; s/'2026-11-30 09:00'/$time/; s/ new=[^ ]*/ new=$first/" 'findings'
grep -q 'A second cutover also drops all records' "$directory/restore.out" || fail "the second restore does not warn"
echo "module \"tidemark\" { table_name = \"$restored\" }" >"$stack/restore_override.tf"
sed -n '/^next/,$s/^ *//p' "$directory/restore.out" | grep -E '^(tidemark adopt-bucket|terraform|aws) ' |
    sed "s|^tidemark|./&|; s|^terraform|& -chdir=$stack|; s/apply\$/& -auto-approve/" >"$directory/switch"
[ "$(wc -l <"$directory/switch")" = 6 ] || fail "the restore has printed other commands: $(cat "$directory/restore.out")"
bash -e "$directory/switch" >/dev/null
serve_again
records payments | cmp - "$directory/payments" || fail "the second restore has other records"

# The switch by hand deletes the table of the second restore.
run_page docs/reference/recovery.md "/^\*\*1\./,/^\*\*7\./d; s/^. restored=[^ ]*/\$ restored=$table-restored/; s/^The table orders-log is/The table $restored is/"
expect_friday
aws dynamodb update-table --table-name "$table" --no-deletion-protection-enabled >/dev/null
for unused in "$table" friday yesterday; do
    aws dynamodb delete-table --table-name "$unused" >/dev/null
done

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
