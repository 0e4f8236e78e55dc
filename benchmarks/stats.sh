#!/usr/bin/env bash
# Prints the CPU time of stats, with that of its caller. Compares it with DuckDB on the same JSON lines, with the last release, and
# with a search under only the C1 compiler, as on Lambda. Then models 86 GB on 250 functions. Needs Linux, and micromamba or conda.
#
# usage: benchmarks/stats.sh [PAIRS]     default: 5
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
./tidemark --version >/dev/null # builds
./mvnw -q -B test-compile dependency:build-classpath -Dmdep.outputFile=target/test-classpath -pl clients/java -am >&2
last_release=$(.ci/build-release last)/tidemark
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT

PYTHONPATH=clients/python/src "$python" -B benchmarks/stats.py "$directory" "$pairs" "$last_release" | table
cat "$directory/model"
