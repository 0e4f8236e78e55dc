#!/usr/bin/env bash
# Compares the size of compressed segments with that of the log files of a broker with its defaults, for the same batches.
#
# usage: benchmarks/stored-size.sh
set -euo pipefail
if (($# > 0)); then
    sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. benchmarks/kafka-tools.sh

port=19294
format_broker PLAINTEXT $port
start_broker
await is_open $port
run benchmarks/src/main/java/io/tidemark/benchmarks/StoredSizeReport.java "127.0.0.1:$port" "${work:?}/broker" \
    docs/sample/debian-packages.log
