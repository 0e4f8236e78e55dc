# Sets the array init to the arguments of terraform init.
#
# If the AWS provider is on the disk, terraform does not use the registry. TIDEMARK_TF_PLUGIN_DIR is the directory that
# contains registry.terraform.io. Without it, this script searches the usual directories for version 6.20 or later.
plugins=${TIDEMARK_TF_PLUGIN_DIR:-}
for folder in "$HOME/.terraform.d/plugins" /usr/local/share/terraform/plugins /usr/share/terraform/plugins /opt/*; do
    for provider in "$folder"/registry.terraform.io/hashicorp/aws/6.[2-9][0-9]*; do
        [ -n "$plugins" ] || [ ! -d "$provider" ] || plugins=$folder
    done
done

init=(init -backend=false -input=false)
if [ -n "$plugins" ]; then
    # A lock file of an earlier run may name a version that this directory does not have.
    init+=("-plugin-dir=$plugins" -upgrade)
    # Ignore the user's settings, because terraform would still ask a mirror that is set there.
    export TF_CLI_CONFIG_FILE=/dev/null
fi
export CHECKPOINT_DISABLE=1 TF_IN_AUTOMATION=1
