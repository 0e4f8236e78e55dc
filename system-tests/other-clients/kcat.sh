#!/usr/bin/env bash
# Uses kcat: the commands of the README, every codec and kind of acks, idempotent writing, lookup by time, transactions
# and a consumer group. kcat cannot add partitions, and creates a topic only by writing to it.
# usage: kcat.sh HOST:PORT
set -euo pipefail
address=$1
trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR

client() {
    kcat -b "$address" -q -m 300 "$@"
}

# The last command reads what the others have written.
commands=$(sed -n '/^```sh/,/^```$/p' README.md | grep 'kcat -b' | sed "s/127.0.0.1:9092/$address -m 300/")
[ "$(bash -euo pipefail -c "$commands")" = hello ]

offset=0
for codec in none gzip snappy lz4 zstd; do
    for acks in 0 1 all; do
        value=$(printf '%s %s %0500d' $codec $acks 0)
        client -P -t kcat -z $codec -X acks=$acks <<<"$value"
        [ "$(client -C -t kcat -o $offset -c 1)" = "$value" ]
        offset=$((offset + 1))
    done
done

time_ms=$(client -C -t kcat -o 7 -c 1 -f %T)
[ "$(client -Q -t "kcat:0:$time_ms")" = 'kcat [0] offset 7' ]
[ "$(client -C -t kcat -o "s@$((time_ms + 1))" -c 1 -f %o)" = 8 ]

seq 100 | client -P -t kcat-idempotent -X enable.idempotence=true
[ "$(client -C -t kcat-idempotent -e)" = "$(seq 100)" ]

for number in 1 2 3; do
    client -P -t kcat-transactions -X transactional.id=kcat <<<$number
done
[ "$(client -G kcat -X auto.offset.reset=earliest -c 3 kcat-transactions)" = "$(seq 3)" ]
kcat -V | sed -n 's/^Version \([^ ]*\) .*\(librdkafka [^ ]*\).*/kcat \1 with \2/p'
