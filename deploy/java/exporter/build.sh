#!/bin/sh
# Builds the exporter with any JDK from 8 on. The jar runs on Java 8 or later.
#
# usage: build.sh JAR [JAVAC_OPTION...]
set -eu
jar=${1:?usage: build.sh JAR}
shift
umask 022
classes=$(mktemp -d)
trap 'rm -rf "$classes"' EXIT
case $(javac -version 2>&1) in
*'javac 1.8'*) ;;
*) set -- --release 8 "$@" ;;
esac
javac -encoding UTF-8 -d "$classes" "$@" "$(dirname "$0")"/*.java
jar cfe "$jar" xinqiao.exporter.Main -C "$classes" .
