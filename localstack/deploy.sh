#!/usr/bin/env bash
# Deploys the Terraform module to LocalStack, or destroys it again.
#
#   localstack/deploy.sh [ENDPOINT [destroy]]
#
# The default ENDPOINT is http://127.0.0.1:4566. The package is functions/target/function.zip. The last line of the output
# has the URL of the API. README.md shows how to add subscriptions.
set -euo pipefail
[[ ${1:-} != -* ]] || exec sed -n '2,/^set /s/^# \{0,1\}//p' "$0"
cd "$(dirname "$0")"
endpoint=${1:-http://127.0.0.1:4566}
command=${2:-apply}
# shellcheck source=infra/offline.sh
. ../infra/offline.sh

case $(uname -m) in
    arm64 | aarch64) architecture=arm64 ;;
    *) architecture=x86_64 ;;
esac
export TF_VAR_endpoint=$endpoint TF_VAR_architecture=$architecture
# A later provider may call a service that stack/main.tf does not list. This variable is the endpoint of all others.
export AWS_ENDPOINT_URL=$endpoint

fail() {
    echo "localstack: $1" >&2
    exit 1
}

wait_for_endpoint() {
    for attempt in $(seq 60); do
        if curl -s -o /dev/null --max-time 5 "$endpoint"; then
            return
        fi
        [ "$attempt" != 1 ] || echo "localstack: waiting for $endpoint"
        sleep 1
    done
    fail "$endpoint is not responding: start it with docker compose -f localstack/compose.yaml up -d"
}

# Prints a -target option for each resource but those of the module's HTTP API, which the free LocalStack lacks.
without_http_api() {
    local resource='^resource "\([^"]*\)" "\([^"]*\)".*'
    sed -n "s/$resource/-target=\1.\2/p" stack/*.tf
    sed -n "s/$resource/-target=module.tidemark.\1.\2/p" ../infra/modules/tidemark/*.tf |
        grep -Ev 'aws_apigatewayv2_|\.api$|aws_cloudwatch_dashboard'
}

# Runs terraform, and shows its progress without the long plan. Errors go to standard error, so they pass.
with_progress() {
    terraform -chdir=stack "$@" -auto-approve -input=false -no-color |
        grep --line-buffered -E '^Plan:|: Still |complete after|complete!'
}

case $command in
    apply)
        [ -f ../functions/target/function.zip ] ||
            fail "functions/target/function.zip is missing: copy the release's tidemark-functions-*.zip to that path, or run ./mvnw -B package -DskipTests in a clone"
        ;;
    destroy) ;;
    *) fail "usage: localstack/deploy.sh [ENDPOINT [destroy]]" ;;
esac
command -v terraform >/dev/null || fail "terraform was not found; install version 1.11 or later from https://developer.hashicorp.com/terraform/install"
wait_for_endpoint
echo "localstack: preparing Terraform; the first time, it may download the AWS provider"
# The lock file of an earlier run can name a provider that stack/versions.tf does not allow.
terraform -chdir=stack "${init[@]}" -upgrade >/dev/null

if [ "$command" = destroy ]; then
    echo "localstack: destroying the deployment"
    with_progress destroy
    exit
fi

echo "localstack: deploying, which takes a few minutes; the first time, LocalStack downloads the Java runtime image"
targets=()
while read -r target; do targets+=("$target"); done < <(without_http_api)
with_progress apply "${targets[@]}"
url=$(terraform -chdir=stack output -raw api_url)
echo "localstack: the API is ready. To use it with the CLI:"
echo "export TIDEMARK_URL=$url"
