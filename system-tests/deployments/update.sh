#!/usr/bin/env bash
# Lets the update of one function fail on an emulator, with a package from a file, with one from S3, and with that for tables.
# The next apply must repeat the update. The module relies on the provider for that, which does it since version 6.17.
# Start it with: system-tests/deployments/run update
set -euo pipefail
refuse=$(cd "$(dirname "$0")" && pwd)/refuse-update.py
cd "$(dirname "$0")/../../infra"
init=()
# shellcheck source=/dev/null
. ./offline.sh

export AWS_ACCESS_KEY_ID=emulator AWS_SECRET_ACCESS_KEY=emulator AWS_DEFAULT_REGION=eu-central-1
export AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL=$TIDEMARK_TEST_ENDPOINT
export TF_VAR_endpoint=$TIDEMARK_TEST_ENDPOINT TF_VAR_package_file=unused

fail() {
    echo "update: $1" >&2
    cat log >&2
    exit 1
}

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp -R modules "$copy"
cp emulator/{emulator,provider_override}.tf emulator/*.tfvars "$copy/modules/tidemark/examples/minimal"
cd "$copy/modules/tidemark/examples/minimal"
apply=(terraform apply -auto-approve -input=false -no-color -target=module.tidemark.aws_lambda_alias.live
    -target=module.tidemark.aws_lambda_function.tables)

# Makes the package NAME.zip, and gives the module these inputs.
release() {
    echo "$1" >code
    python3 -m zipfile -c "$1.zip" code
    aws s3 cp --quiet "$1.zip" s3://releases/
    printf 'module "tidemark" {\n%b\n}\n' "$2" >package_override.tf
}

# usage: upgrade NAME INPUTS FUNCTION QUALIFIER
upgrade() {
    release "$1" "$2"
    ! "$refuse" "$3" "${apply[@]}" >log 2>&1 || fail "$1: the refused update has succeeded"
    grep -q UpdateFunctionCode log || fail "$1: the apply has failed for another reason"
    "${apply[@]}" >log 2>&1 || fail "$1: the second apply has failed"
    live=$(aws lambda get-function --function-name "$3" --qualifier "$4" --query Configuration.CodeSha256 --output text)
    [ "$live" = "$(openssl dgst -sha256 -binary "$1.zip" | base64)" ] || fail "$1: the apply has succeeded, but $3 has the old code"
}

aws s3 mb s3://releases >/dev/null
tables='tables = { s3_bucket = "releases", s3_key = "first.zip" }'
object='package_file = null\ns3_bucket = "releases"\ns3_key = "object.zip"'
release first 'package_file = "first.zip"\n'"$tables"
terraform "${init[@]}" >/dev/null
"${apply[@]}" >log 2>&1 || fail "the first apply has failed"
upgrade file 'package_file = "file.zip"\n'"$tables" tidemark-fetch live
upgrade object "$object\n$tables" tidemark-fetch live
upgrade lake "$object\n${tables/first/lake}" tidemark-tables \$LATEST
echo "update: each failed update was repeated by the next apply"
