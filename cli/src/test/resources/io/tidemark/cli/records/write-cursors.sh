#!/usr/bin/env bash
# Has written cursors-0.10.0.zip: a data directory, and the cursor files and outputs of four reads. ReleasedCursorsIT goes on with them.
#
# usage: write-cursors.sh "$(.ci/build-release 0.10.0)/tidemark"
set -euo pipefail
tidemark=$1
archive=$(cd "$(dirname "$0")" && pwd)/cursors-0.10.0.zip
cd "$(mktemp -d)"
"$tidemark" local --data data --port 0 --kafka-port 0 >server.log 2>&1 &
server=$!
trap 'kill "$server" 2>/dev/null || true' EXIT
until TIDEMARK_URL=$(sed -n 's/^Tidemark is ready at \([^ ]*\) .*/\1/p' server.log) && [ -n "$TIDEMARK_URL" ]; do sleep 0.2; done
export TIDEMARK_URL

"$tidemark" topics create orders --partitions 1 retention.ms=-1
seq -f %098g. 0 599 | "$tidemark" write orders
"$tidemark" read orders --format value --cursor-file caught-up.cursor >caught-up.out
"$tidemark" read orders --format value --cursor-file finished.cursor --to now >finished.out
"$tidemark" read orders --format value --cursor-file after-a-page.cursor --limit 50 >after-a-page.out
# The file can take 25 KiB, so the read stops inside a line of its first page.
(ulimit -f 25 && ! "$tidemark" read orders --format value --cursor-file first-page.cursor >first-page.out)

kill "$server"
wait "$server" || true
jar -cMf "$archive" data ./*.cursor ./*.out
