#!/usr/bin/env bash
# Runs the scripts of localstack/README.md on the emulator. Start it with: system-tests/deployments/run localstack
#
# It takes them from the built archive, so that each run has its own Terraform state, and the archive lacks none of their
# files.
set -euo pipefail
system-tests/shared/require-build localstack infra/modules
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
tar -xzf server/target/tidemark-*.tar.gz --strip-components=1 -C "$directory"
ln -s "$PWD/functions/target" "$directory/functions/target"

check=$PWD/system-tests/deployments/localstack-check.py
cd "$directory"
# 123456789012 is moto's account.
export TF_VAR_subscriber_functions='["arn:aws:lambda:us-east-1:123456789012:function:billing"]'
deploy_and_check() {
    localstack/deploy.sh "$TIDEMARK_TEST_ENDPOINT" | tee deployed
    "$check" "$TIDEMARK_TEST_ENDPOINT" "$(sed -n '$s/^export TIDEMARK_URL=//p' deployed)"
}
# An earlier run can have chosen a provider that is too new for LocalStack.
printf 'provider "registry.terraform.io/hashicorp/aws" {\n  version = "6.57.0"\n}\n' >localstack/stack/.terraform.lock.hcl
deploy_and_check
CHECKPOINT_DISABLE=1 terraform -chdir=localstack/stack output -raw api_execution_arn |
    grep -E '^arn:aws:execute-api:us-east-1:[0-9]{12}:\w+/live$'
localstack/smoke.sh "$TIDEMARK_TEST_ENDPOINT" local

# The script must also work on a stack that exists, and replace what a failed creation has left tainted.
for resource in aws_api_gateway_deployment.this 'module.tidemark.aws_cloudwatch_log_group.function["fetch"]'; do
    CHECKPOINT_DISABLE=1 terraform -chdir=localstack/stack taint "$resource"
done
deploy_and_check
localstack/deploy.sh "$TIDEMARK_TEST_ENDPOINT" destroy
