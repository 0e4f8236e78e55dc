#!/usr/bin/env bash
# Writes the sample of a released layout to ../resources/releases. See README.md.
set -euo pipefail

if (($# < 2)); then
  echo "usage: write.sh LAYOUT CLASS_PATH [ARGUMENT OF THE WRITER]..." >&2
  exit 2
fi
layout=$1
class_path=$2
shift 2
here=$(cd "$(dirname "$0")" && pwd)
shared=$here/../java/io/tidemark/migration/release
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

sources=("$shared"/{ReleaseApi,SampleWriter,Answers}.java "$here/WriteLayout$layout.java")
if ((layout > 1)); then
  sources+=("$shared/JavaApi.java")
fi
javac -proc:none -cp "$class_path" -sourcepath "$here" -d "$work/classes" "${sources[@]}"
mkdir "$work/sample"
java -cp "$work/classes:$class_path" "WriteLayout$layout" "$work/sample" "$@"
jar --create --no-manifest --file "$here/../resources/releases/layout-$layout.zip" -C "$work/sample" .
