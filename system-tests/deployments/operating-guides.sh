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

# Writes records, and deletes all objects. One object can be restored only from the copy, the others only from versions.
lose_objects() {
    local bucket key version padding
    bucket=$(output bucket_name)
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

lose_objects
run_page docs/backup-and-restore.md
aws s3 rb --force s3://orders-copy >/dev/null

kill "$server"
wait "$server" 2>/dev/null || true
serve
curl -fsS "$api/v3/clusters/local/topics/orders/partitions/0/records?offset=0&value_format=json" |
    grep '"data":1}.*"data":2}.*"data":3}' >/dev/null || fail "the restored records cannot be read"
run_page docs/operations.md
AWS_ACCESS_KEY_ID=AKIAUSER AWS_SESSION_TOKEN='' run_page docs/operations.md
AWS_ACCESS_KEY_ID=AKIAUSER AWS_SESSION_TOKEN='' docs/examples/request.py POST "$(output api_url)/v3/clusters/local/offsets:list" \
    '{"partitions":[{"topic_name":"orders","partition_id":0,"timestamp":-1}]}' |
    grep '"offset":3,' >/dev/null || fail "request.py cannot sign a path with a colon"
docs/examples/request.py DELETE "$(output api_url)/v3/clusters/local/topics/orders" >/dev/null
run_page docs/first-day-on-aws.md
