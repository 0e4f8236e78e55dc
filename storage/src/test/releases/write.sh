#!/usr/bin/env bash
# Writes the sample of a released layout, or of one release, to ../resources/releases. See README.md.
set -euo pipefail

if (($# < 2)); then
  echo "usage: write.sh LAYOUT|VERSION|compressed-segments CLASS_PATH [ARGUMENT OF THE WRITER]..." >&2
  exit 2
fi
case $1 in
  compressed-segments) writer=WriteCompressedSegments name=$1 ;;
  *.*) writer=WriteRelease${1//./} name=release-$1 ;;
  *) writer=WriteLayout$1 name=layout-$1 ;;
esac
class_path=$2
shift 2
here=$(cd "$(dirname "$0")" && pwd)
archive=$here/../resources/releases/$name.zip
if [ -e "$archive" ]; then
  echo "$name.zip exists. A sample must never change after its release." >&2
  exit 1
fi
shared=$here/../java/io/tidemark/ops/migration/release
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

sources=("$shared"/{ReleaseApi,SampleWriter,Answers}.java "$here/$writer.java")
javac -proc:none -cp "$class_path" -sourcepath "$here" -d "$work/classes" "${sources[@]}"
mkdir "$work/sample"
java -cp "$work/classes:$class_path" "$writer" "$work/sample" "$@"
jar --create --no-manifest --file "$archive" -C "$work/sample" .
