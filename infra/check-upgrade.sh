#!/usr/bin/env bash
# Applies the module of the last release with a mock of AWS, and plans the upgrade to this module. Fails if the plan destroys a
# resource. Needs the git history.
set -euo pipefail
cd "$(dirname "$0")"
init=()
TIDEMARK_TF_PLUGIN_DIR=${TIDEMARK_TF_PLUGIN_DIR:-$(../.ci/install --provider oldest)}
# shellcheck source=/dev/null
. ./offline.sh

commit=$(../.ci/release-commit last)
project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT

mkdir "$project/released"
cp -R modules/tidemark/*.tf modules/tidemark/*.json modules/tidemark/scripts "$project"
cp -R modules/tidemark/tests/mocks modules/tidemark/tests/function.zip "$project"
git -C .. archive "$commit:infra/modules/tidemark" | tar -x -C "$project/released"
cat >"$project/upgrade.tftest.hcl" <<'END'
mock_provider "aws" {
  source = "./mocks"
}

mock_provider "aws" {
  alias  = "released"
  source = "./released/tests/mocks"
}

variables {
  package_file     = "./function.zip"
  alarm_topic_arns = ["arn:aws:sns:eu-central-1:111122223333:alarms"]
}

run "release" {
  state_key = "deployment"
  providers = { aws = aws.released }
  module {
    source = "./released"
  }
}

run "upgrade" {
  state_key = "deployment"
  command   = plan
}
END
terraform -chdir="$project" "${init[@]}" >/dev/null
terraform -chdir="$project" test -json -verbose >"$project/events" || {
    terraform -chdir="$project" test -no-color
    exit 1
}
python3 -B policy/upgrade.py "the last release" "$project/events"
