#!/usr/bin/env bash
# Follows docs/first-day-on-aws.md on the emulator, from the files that .ci/package has built, and without Java on the
# path, except for its check. Start it with: system-tests/deployments/run release
set -euo pipefail
root=$PWD guide=docs/first-day-on-aws.md
[ -f target/release/SHA256SUMS ] || { echo "release: there are no files of a release. Run .ci/package." >&2; exit 1; }

directory=$(mktemp -d)
export stack=infra/modules/tidemark/examples/complete
# shellcheck source=/dev/null
. system-tests/deployments/guide-tools.sh
trap 'stop; rm -rf "$directory"' EXIT

# Each folder of the path that has Java is replaced by one with links to its other programs.
jdk=$(dirname "$(readlink -f "$(command -v java)")")
IFS=: read -ra folders <<<"$PATH"
for i in "${!folders[@]}"; do
    [ -e "${folders[i]}/java" ] || continue
    mkdir "$directory/bin-$i"
    ln -s "${folders[i]}"/* "$directory/bin-$i"
    for program in "$jdk"/*; do
        rm -f "$directory/bin-$i/${program##*/}"
    done
    folders[i]=$directory/bin-$i
done

without_java() {
    JAVA_HOME='' PATH=$(IFS=: && echo "${folders[*]}") "$@"
}
! without_java sh -c 'command -v java || command -v javac' || fail "Java is still on the path"

cp -R target/release "$directory/download"
cd "$directory/download"
# shellcheck disable=SC2016 # The backticks are Markdown.
unpack=$(sed -n '/^\*\*From a release/,/^```$/p' "$root/$guide" | sed '1,/^```sh/d; $d')
without_java bash -ec "${unpack//&&/;}; pwd >'$directory/unpacked'"
cd "$(cat "$directory/unpacked")"

cp "$root"/infra/emulator/{emulator.tf,provider_override.tf} $stack
export TF_VAR_endpoint=$TIDEMARK_TEST_ENDPOINT TF_CLI_ARGS_apply=-no-color TF_CLI_ARGS_destroy=-no-color
# shellcheck disable=SC2034 # The gateway must know the server's port before the server can start.
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
start_gateway

# shellcheck disable=SC2016 # These are scripts of sed.
deploy='/^## 4\./,$d' use='/^## 4\./,/^## 6\./!d' check='/^## 6\./,/^## 7\./!d' remove='/^## 7\./,$!d'
without_java run_page $guide "$deploy"
# The server stands for Lambda, which has its own Java.
serve
start_lambda
python3 -m pip install --quiet --disable-pip-version-check --no-index --no-deps --target "$directory/client" ../tidemark-*.whl
PYTHONPATH=$directory/client without_java run_page $guide "$use"
TIDEMARK_URL=$(output api_url) run_page $guide "$check"
without_java run_page $guide "$remove"
echo "release: the first day on AWS works from the files of a release, without Java"
