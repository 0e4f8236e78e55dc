#!/usr/bin/env bash
# Switches the module's table on an emulator from on demand to fixed capacity, to another capacity, and back. Checks that
# Terraform changes the table in place, and that its item stays. Start it with: system-tests/deployments/run capacity
set -euo pipefail
cd "$(dirname "$0")/../../infra"
init=()
# shellcheck source=/dev/null
. ./offline.sh

export AWS_ACCESS_KEY_ID=emulator AWS_SECRET_ACCESS_KEY=emulator AWS_DEFAULT_REGION=eu-central-1
export AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL=$TIDEMARK_TEST_ENDPOINT
export TF_VAR_endpoint=$TIDEMARK_TEST_ENDPOINT TF_VAR_package_file=$PWD/modules/tidemark/tests/function.zip
key='{"pk":{"S":"kept"},"sk":{"S":"item"}}'

fail() {
    echo "capacity: $1" >&2
    exit 1
}

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp -R modules "$copy"
cp emulator/*.tf emulator/*.tfvars "$copy/modules/tidemark/examples/complete"
cd "$copy/modules/tidemark/examples/complete"

# Applies the table with this value of table_capacity. Prints what Terraform did, and the table's mode and units.
apply() {
    printf 'module "tidemark" {\n  table_capacity = %s\n}\n' "$1" >capacity_override.tf
    terraform apply -auto-approve -input=false -no-color -target=module.tidemark.aws_dynamodb_table.log >log 2>&1 ||
        fail "$(cat log)"
    sed -n 's/^Apply complete! Resources: //p' log
    aws dynamodb describe-table --table-name orders-log --output text --query \
        'Table.[BillingModeSummary.BillingMode, ProvisionedThroughput.WriteCapacityUnits, ProvisionedThroughput.ReadCapacityUnits]'
}

switch() {
    local result
    result=$(apply "$1" | xargs)
    [[ $result == "0 added, 1 changed, 0 destroyed. $2"* ]] || fail "table_capacity = $1 gave: $result"
    aws dynamodb get-item --table-name orders-log --key "$key" | grep -q kept || fail "table_capacity = $1 lost an item"
}

terraform "${init[@]}" >/dev/null
apply null | grep PAY_PER_REQUEST >/dev/null || fail "a new table is not on demand"
aws dynamodb put-item --table-name orders-log --item "$key"
switch '{ write_units = 80, read_units = 40 }' 'PROVISIONED 80 40'
switch '{ write_units = 120, read_units = 60 }' 'PROVISIONED 120 60'
switch null 'PAY_PER_REQUEST 0 0'
apply null | grep '^0 added, 0 changed' >/dev/null || fail "the next apply has failed, or has changed the table again"
echo "capacity: the table has switched to fixed capacity and back in place, and has kept its item"
