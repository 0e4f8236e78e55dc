#!/usr/bin/env bash
# Checks the Terraform code without AWS: format, validity, tests, and the policy check of the examples' plans.
#
# usage: infra/check.sh [--full]     without --full, it plans only the example "complete", and skips variables.tftest.hcl
#
# It needs terraform and python3. Unless TIDEMARK_TF_PLUGIN_DIR is set, it gets the oldest AWS provider that the module
# allows from conda-forge.
set -euo pipefail
cd "$(dirname "$0")"

case $* in
    '') full=false examples=(complete) ;;
    --full) full=true examples=(minimal server tables topics complete) ;;
    *) echo "usage: infra/check.sh [--full]" >&2 && exit 2 ;;
esac

for tool in terraform python3; do
    if ! command -v "$tool" >/dev/null; then
        echo "infra: not checked, $tool is missing; Terraform 1.11 or later: https://developer.hashicorp.com/terraform/install"
        exit 1
    fi
done

TIDEMARK_TF_PLUGIN_DIR=${TIDEMARK_TF_PLUGIN_DIR:-$(../.ci/install --provider oldest)}
. ./offline.sh
# Each test loads the large schema of the AWS provider. With fewer garbage collections, that takes a fifth less time.
export GOGC=${GOGC:-400}

plan=$(mktemp)
project=$(mktemp -d)
trap 'rm -rf "$plan" "$project"' EXIT

terraform fmt -check -diff -recursive . ../localstack/stack

terraform -chdir=../localstack/stack "${init[@]}" -upgrade >/dev/null
terraform -chdir=../localstack/stack validate -no-color >/dev/null

./readme.py --check
./policies.py --check

echo "infra: modules/tidemark-access"
terraform -chdir=modules/tidemark-access test -no-color

for versions in modules/tidemark/examples/*/versions.tf; do
    cmp modules/tidemark/versions.tf "$versions"
done
diff <(sed 's/< 7\.0/< 6.47/' modules/tidemark/versions.tf) <(grep -v '^ *#' ../localstack/stack/versions.tf)

# Both stacks for emulators have the same endpoints. system-tests/deployments/run finds a service that is missing.
endpoints() {
    sed -n '/http_proxy/,/^  }/p' "$1"
}
diff <(endpoints emulator/provider_override.tf) <(endpoints ../localstack/stack/main.tf)

terraform -chdir=modules/tidemark "${init[@]}" >/dev/null
terraform -chdir=modules/tidemark graph >"$plan"
require_dependencies() {
    local first
    for first in "${@:2}"; do
        grep -qF "\"$1\" -> \"$first\"" "$plan" || {
            echo "infra: $1 must depend on $first"
            exit 1
        }
    done
}
# Functions must not start before their permissions, the table and the bucket exist. The graph leaves out a dependency that
# follows from others, so the package stands for the bucket.
require_dependencies aws_lambda_function.this aws_iam_role_policy.function aws_dynamodb_table.log aws_s3_object.package
require_dependencies aws_s3_object.package aws_s3_bucket_{server_side_encryption_configuration,versioning}.log

tests=()
for file in modules/tidemark/tests/*.tftest.hcl; do
    if $full || [[ $file != */variables.tftest.hcl ]]; then
        tests+=("-filter=${file#modules/tidemark/}")
    fi
done

for folder in modules/tidemark "${examples[@]/#/modules/tidemark/examples/}"; do
    echo "infra: $folder"
    terraform -chdir="$folder" "${init[@]}" >/dev/null
    terraform -chdir="$folder" validate -no-color
    if [[ $folder != */examples/* ]]; then
        terraform -chdir="$folder" test -no-color "${tests[@]}"
        continue
    fi
    # The JSON output contains the plans. After a failure, run the tests again with readable output.
    terraform -chdir="$folder" test -json -verbose >"$plan" || {
        terraform -chdir="$folder" test -no-color
        exit 1
    }
    python3 -c 'import json, sys; print(json.loads(sys.stdin.readlines()[-1])["@message"])' <"$plan"
    python3 -B policy/check.py "$plan"
done

# The file now has the plan of examples/complete, which was tested last.
PLAN="$plan" python3 -B policy/check_test.py

if ! $full; then
    echo "infra: only --full plans the other examples, and runs variables.tftest.hcl"
    exit
fi

# Plan the example of the module's README in a project outside this repository, with the first one of docs/permissions.md.
cp -R modules/tidemark "$project"
mkdir -p "$project/infra/modules"
cp -R modules/tidemark-access "$project/infra/modules"
sed '1,/^```hcl$/d; /^```$/,$d' ../docs/permissions.md >"$project/billing.tf"
cat >>"$project/billing.tf" <<'END'
resource "aws_iam_role" "billing" {
  assume_role_policy = "{}"
}
END
cp modules/tidemark/tests/function.zip "$project"
sed -n '/^```hcl$/,/^```$/{/^```/!p}' modules/tidemark/README.md >"$project/main.tf"
cat >"$project/readme.tftest.hcl" <<'END'
mock_provider "aws" {
  source          = "./tidemark/tests/mocks"
  override_during = plan
}

run "example_of_the_readme" {
  command = plan
}
END
terraform -chdir="$project" "${init[@]}" >/dev/null
terraform -chdir="$project" test -no-color

# docs/servers-on-aws.md removes the servers by deleting their block from the example.
example=$project/tidemark/examples/server
sed -i '/^  server = {$/,/^  }$/d' "$example/main.tf"
sed -i '/^run /,$d' "$example/tests/plan.tftest.hcl"
cat >>"$example/tests/plan.tftest.hcl" <<'END'
run "example_without_servers" {
  command = plan

  assert {
    condition     = output.java_settings == null
    error_message = "The example must have no servers."
  }
}
END
terraform -chdir="$example" "${init[@]}" >/dev/null
terraform -chdir="$example" test -no-color
