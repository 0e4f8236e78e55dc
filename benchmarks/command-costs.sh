#!/usr/bin/env bash
# Prints the CPU time that everyday commands and their server need together, each beside a peer. Also compares the rate of an
# export with that of --parallel 1. Needs Linux, the git history, micromamba or conda, and 3 GB of disk.
#
# usage: benchmarks/command-costs.sh [PAIRS [ROW...]]     default: 5, and the rows csv load tail start export
#
# SEED chooses the data, and is random by default.
set -euo pipefail
pairs=${1:-5}
if [[ ! $pairs =~ ^[1-9][0-9]*$ ]]; then
    sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/pairs.sh
python=$(.ci/conda-folder duckdb python-duckdb=1.5.1 urllib3 zstd)/bin/python
release=$(.ci/build-release "$(awk 'END { print $1 }' .ci/releases.txt)")
./tidemark --version >/dev/null # builds
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT

"$python" -B benchmarks/command-costs.py "$directory" "$release/tidemark" "${SEED:-$RANDOM}" "$pairs" "${@:2}" | table
