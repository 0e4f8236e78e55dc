#!/usr/bin/env bash
# Runs share.py with a librdkafka that has the share consumer. Debian and conda-forge have only older ones, so this builds
# the source in Confluent's package for Node.js. That needs a C compiler, and is kept in the user's cache directory.
#
# usage: share.sh PYTHON URL ADDRESS
set -euo pipefail

package=@confluentinc/kafka-javascript@1.11.1 # has librdkafka 2.16.0
library=${XDG_CACHE_HOME:-$HOME/.cache}/tidemark/librdkafka-of-${package##*@}.so

if [ ! -f "$library" ]; then
    build=$(mktemp -d)
    trap 'rm -rf "$build"' EXIT
    tar -xzf "$build/$(npm pack --silent --pack-destination "$build" "$package")" -C "$build"
    source=$build/package/deps/librdkafka
    (cd "$source" && bash configure --no-download --disable-{optimization,debug-symbols,ssl,gssapi,curl,zstd,zlib,lz4-ext}) >&2
    make -C "$source/src" librdkafka.so.1 >&2
    mkdir -p "${library%/*}"
    mv "$source/src/librdkafka.so.1" "$library.$$"
    mv "$library.$$" "$library"
fi
"$1" "$(dirname "$0")/share.py" "$library" "$2" "$3"
