# shellcheck shell=bash
# To be sourced by scripts that follow a guide on the emulator. They set two variables first: stack is the folder of the
# complete example, and directory is one for temporary files.
#
# The emulator has no HTTP API. Instead, the local server uses the table and the bucket of the stack, and a gateway in
# front of it checks the signatures.
: "${stack:?}" "${directory:?}"
tools=$PWD/system-tests/shared functions=$PWD/functions/target
init=()
# shellcheck source=/dev/null
. infra/offline.sh

export AWS_ACCESS_KEY_ID=guide AWS_SECRET_ACCESS_KEY=secret/key AWS_SESSION_TOKEN=token+/=
export AWS_REGION=eu-central-1 AWS_DEFAULT_REGION=eu-central-1 AWS_ENDPOINT_URL=$TIDEMARK_TEST_ENDPOINT
export TF_CLI_ARGS_init="-no-color ${init[*]:1}" TF_CLI_ARGS_import=-no-color

processes=()
stop() {
    kill "${processes[@]}" 2>/dev/null || true
}
trap stop EXIT

fail() {
    echo "guides: $1" >&2
    exit 1
}

output() {
    terraform -chdir="$stack" output -raw "$1"
}

# Starts a command, waits until its output matches the sed expression, and sets found to the result.
start() {
    local log=$1 expression=$2
    shift 2
    : >"$directory/$log"
    "$@" >"$directory/$log" 2>&1 &
    processes+=($!)
    for _ in $(seq 300); do
        found=$(sed -n "$expression" "$directory/$log")
        [ -z "$found" ] || return 0
        kill -0 "${processes[-1]}" 2>/dev/null || break
        sleep 1
    done
    cat "$directory/$log" >&2
    fail "this did not start: $*"
}

# Starts a local server that uses the stack's table and bucket. It always has the same port.
port=0
serve() {
    start server 's/^Tidemark is ready at \([^ ]*\).*/\1/p' ./tidemark local --port "$port" --kafka-port 0 \
        --maintenance-interval off --endpoint "$TIDEMARK_TEST_ENDPOINT" \
        --table "$(output table_name)" --bucket "$(output bucket_name)"
    # shellcheck disable=SC2034 # The caller uses them.
    api=$found port=${found##*:} server=${processes[-1]}
}

# Starts the gateway in front of the server's port. After the next apply, the outputs of the stack name the gateway.
start_gateway() {
    start gateway '/^[0-9]*$/p' python3 -B "$tools/signed-api.py" "http://127.0.0.1:$port"
    cat >"$stack/guides_override.tf" <<END
output "api_url" {
  value = "http://127.0.0.1:$found"
}

output "cluster_id" {
  value = "local"
}
END
}

# Lets Terraform call the packaged function admin, as the input "topics" needs. The emulator runs no functions.
start_lambda() {
    start lambda '/^http/p' "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -cp "$functions/test-classes:$functions/lib/*" \
        io.tidemark.functions.shipped.PackagedLambda "$functions" "$TIDEMARK_TEST_ENDPOINT"
    sed -i "/^ *lambda /s|var.endpoint|\"$found\"|" "$stack/provider_override.tf"
}

# Runs the commands of a page, and compares their answers. A sed script as the second argument changes the page first.
#
# A reader agrees to each plan of Terraform, and a page shows its long answers as one line "…". Here nobody is asked, and
# only the last line of an apply or a destroy is compared.
run_page() {
    sed -e "s|=infra/modules/tidemark/examples/complete|=$stack|" -e "${2:-}" "$1" |
        sed -E -e '/^\$ terraform .*(apply|destroy)/{s/$/ -auto-approve | grep complete!/;n;d;}' \
            -e '/^\$ terraform .*(state rm|import)/{s|$| >/dev/null|;n;d;}' >"$directory/page.md"
    docs/session.sh "$directory/page.md" >"$directory/session" || {
        cat "$directory/session" >&2
        fail "an answer differs from $1"
    }
    echo "guides: the answers are those in $1"
}
