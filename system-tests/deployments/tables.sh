#!/usr/bin/env bash
# Applies the module's example for tables to the emulator, and destroys it.
# Start it with: system-tests/deployments/run tables
set -euo pipefail
cd "$(dirname "$0")/../../infra"
init=()
# shellcheck source=/dev/null
. ./offline.sh

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp -R modules "$copy"
stack=$copy/modules/tidemark/examples/tables
cp emulator/emulator.tf emulator/provider_override.tf "$stack"
printf 'module "tidemark" {\n  table_deletion_protection = false\n}\n' >"$stack/protection_override.tf"

# The emulator does not run the functions, so a small file stands for both packages.
package=$PWD/modules/tidemark/tests/function.zip
export TF_VAR_endpoint=$TIDEMARK_TEST_ENDPOINT TF_VAR_package_bucket=releases
export TF_VAR_package_file=$package TF_VAR_lake_package_file=$package

# Only these calls get the variable. Terraform must find each service among the provider's endpoints.
emulator() {
    AWS_ACCESS_KEY_ID=emulator AWS_SECRET_ACCESS_KEY=emulator AWS_DEFAULT_REGION=eu-central-1 \
        AWS_ENDPOINT_URL=$TIDEMARK_TEST_ENDPOINT aws "$@" >/dev/null
}

cd "$stack"
emulator s3 mb s3://releases
terraform "${init[@]}" >/dev/null
terraform apply -auto-approve -input=false -no-color | grep complete!
emulator glue get-database --name "$(terraform output -raw tables_database)"
emulator lambda get-function-configuration --function-name tidemark-tables
terraform destroy -auto-approve -input=false -no-color | grep complete!
echo "tables: the example has created its function and its database, and is destroyed"
