#!/usr/bin/env bash
# Runs the deploy commands of the module's README on the emulator. .ci/run has built the package.
#
# usage: readme.sh [SCRIPT]     The script then runs with the folder of the applied example as its argument.
set -euo pipefail
# shellcheck source=infra/offline.sh
. infra/offline.sh
commands=$(sed -n '/^To deploy the minimal example/,/^```$/p' infra/modules/tidemark/README.md | sed '1,/^```sh/d; $d')

# Work on a copy, so that no Terraform state remains in the example.
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
mkdir "$copy/infra"
tar -C infra --exclude '.terraform*' -c modules | tar -C "$copy/infra" -x
ln -s "$PWD/functions" "$copy/functions"

export AWS_ACCESS_KEY_ID=readme AWS_SECRET_ACCESS_KEY=readme AWS_REGION=eu-central-1
export AWS_ENDPOINT_URL=$TIDEMARK_TEST_ENDPOINT
# infra/emulator/provider_override.tf says why S3 Control needs the emulator as its proxy.
export AWS_ENDPOINT_URL_S3_CONTROL=http://emulator.invalid HTTP_PROXY=$TIDEMARK_TEST_ENDPOINT
export TF_CLI_ARGS_init="-no-color ${init[*]:1}" TF_CLI_ARGS_apply=-no-color
(cd "$copy" && bash -ec "$commands" <<<yes) | grep -E '^api_url = "https://'
echo "readme: the deploy commands work"
if [ $# -gt 0 ]; then
    "$1" "$copy/infra/modules/tidemark/examples/minimal"
fi
