#!/usr/bin/env bash
# Prints what the requests of the functions cost, as a table. It runs function.zip under AWS's runtime client, as after a
# restore, with stores behind TLS. The single figures go to standard error. Needs Linux with taskset, moto, a quiet machine, and no AWS account.
#
# usage: benchmarks/functions.sh [ROUNDS [ZIP…]]     default: 3. Each ZIP is another package, which runs in turns with ours.
#
#   FUNCTION_OPTIONS    more options for their JVM, such as a profiler
#   PARTS               a pattern for some of: write, lookup, key, wake, deliver, read, search, codecs, maintenance
set -euo pipefail
rounds=${1:-3}
if [[ ! $rounds =~ ^[1-9][0-9]*$ ]]; then
    sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi
packages=(functions/target/function.zip)
for other in "${@:2}"; do
    packages+=("$(realpath -e "$other")")
done
cd "$(dirname "$0")/.."
java=${JAVA_HOME:+$JAVA_HOME/bin/}java

./mvnw -q -B -DskipTests verify dependency:build-classpath -Dmdep.outputFile=target/test-classpath -pl functions -am >&2
export AWS_EC2_METADATA_DISABLED=true
# shellcheck source=/dev/null
. system-tests/shared/start-emulator
"$java" "-Dfunction.options=${FUNCTION_OPTIONS:-}" \
    -cp "functions/target/classes:functions/target/test-classes:$(cat functions/target/test-classpath)" \
    io.tidemark.functions.shipped.FunctionBenchmark functions/target "$rounds" "${PARTS:-.*}" "${packages[@]}"
