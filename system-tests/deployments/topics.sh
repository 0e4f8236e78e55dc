#!/usr/bin/env bash
# Applies the module's example for topics. The provider calls the packaged function admin, which uses the emulator's table.
# Start it with: system-tests/deployments/run topics
set -euo pipefail
init=()
# shellcheck source=/dev/null
. infra/offline.sh

copy=$(mktemp -d)
target=$PWD/functions/target
touch "$copy/lambda"
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -cp "$target/test-classes:$target/lib/*" \
    io.tidemark.functions.shipped.PackagedLambda "$target" "$TIDEMARK_TEST_ENDPOINT" >"$copy/lambda" &
lambda_pid=$!
trap 'kill "$lambda_pid" || true; rm -rf "$copy"' EXIT
until lambda=$(grep -m 1 ^http "$copy/lambda"); do
    kill -0 "$lambda_pid"
    sleep 0.2
done

tar -C infra --exclude '.terraform*' -c modules | tar -C "$copy" -x
stack=$copy/modules/tidemark/examples/topics
cp infra/emulator/emulator.tf "$stack"
sed "/^ *lambda /s|var.endpoint|\"$lambda\"|" infra/emulator/provider_override.tf >"$stack/provider_override.tf"
cd "$stack"
# The ARN of a function in the same configuration is unknown in the first plan.
sed -i 's/var.billing_arn/terraform_data.billing.output/' main.tf
echo 'resource "terraform_data" "billing" { input = var.billing_arn }' >billing.tf
export TF_VAR_endpoint=$TIDEMARK_TEST_ENDPOINT TF_VAR_package_file=../../tests/function.zip
export TF_VAR_billing_arn=arn:aws:lambda:eu-central-1:123456789012:function:billing

# With this target, the call gets only what it depends on.
apply() {
    terraform apply -auto-approve -input=false -no-color -target=module.tidemark.aws_lambda_invocation.topics
}

get() {
    curl -fsS "$lambda/2015-03-31/functions/tidemark-admin/invocations" \
        -d "{\"rawPath\":\"/v3/clusters/tidemark/topics/orders$1\",\"requestContext\":{\"http\":{\"method\":\"GET\"}}}" | tr -d '\134'
}

# Fails unless a command has this exit status, and its output matches the pattern.
expect() {
    local output status=0
    output=$("${@:3}" 2>&1) || status=$?
    [[ $status = "$1" && $output =~ $2 ]] || {
        echo "topics: ${*:3} must give status $1 and $2, but gave $status and: $output" >&2
        exit 1
    }
}

terraform "${init[@]}" >/dev/null
expect 0 'Apply complete' apply
expect 0 '"partitions_count":6' get ''
expect 0 '"value":"-1"' get /configs/retention.ms
expect 0 '"retry_backoff_ms":10000' get /queues/packers

# A new table with the old name gets the topics too.
dynamodb=(env AWS_ACCESS_KEY_ID=emulator AWS_SECRET_ACCESS_KEY=emulator
    aws --endpoint-url "$TIDEMARK_TEST_ENDPOINT" --region eu-central-1 dynamodb)
"${dynamodb[@]}" update-table --table-name tidemark-log --no-deletion-protection-enabled >/dev/null
"${dynamodb[@]}" delete-table --table-name tidemark-log >/dev/null
expect 0 'topics\[0\] must be replaced.*Apply complete' apply
expect 0 '"partitions_count":6' get ''

# Terraform must not forget a change that has failed.
sed -i 's/= 6$/= 5/' main.tf
expect 1 'topics.orders:.*cannot be reduced' apply
expect 1 'topics.orders:.*cannot be reduced' apply
sed -i 's/= 5$/= 7\nallow = ["more_partitions"]/; /retention.ms/d' main.tf
expect 0 'Apply complete.*topics_leftovers.*left unchanged: config retention.ms=-1' apply
expect 0 '"partitions_count":7' get ''

calls=$(grep -c ^invoked "$copy/lambda")
expect 0 'Apply complete' apply
sed -i '/^  topics = {$/,/^  }$/d' main.tf
expect 0 '1 destroyed' apply
expect 0 "^$calls$" grep -c ^invoked "$copy/lambda"
expect 0 '"state":"ACTIVE"' get /subscriptions/billing
echo "topics: the example has created and changed its topic, which stays without the declaration"
