#!/usr/bin/env bash
# The steps of the Dockerfiles' Maven stage. Docker repeats a step only if its input has changed.
set -euo pipefail

package() {
  mvn -B -ntp -f /build/pom.xml -Dquick -Dmaven.test.skip=true -Dlibrary.skip=true -Dclass-archives.skip=true -pl demo -am package
}

# Copies Maven's input from /outbox to /sources, and the part that decides what it downloads to /skeleton.
split() {
  cd /outbox
  find . \( -name target -o -path '*/src/main/docker' \) -prune -o -type f \
    \( -name pom.xml -o -path '*/src/main/*' -o -path './.mvn/*' \) -print0 | xargs -0 cp --parents -t /sources
  cp -R --parents -t /sources CHANGELOG.md LICENSE NOTICE connector-configs docs smt-outbox-router/README.md sql

  cp -R /sources/. /skeleton
  cd /skeleton
  rm -r connector-configs docs sql
  find . \( -path '*/src/main/java' -o -path '*/src/main/resources' \) -prune -exec rm -r {} +
  # The archives need these files to exist.
  find . \( -name '*.md' -o -name '*.sh' \) -exec truncate -s 0 {} +
}

# Packaging the skeleton downloads exactly what the real build needs. Its warnings about empty jars are expected.
download() {
  package | grep --line-buffered -E 'Building Outbox|^\[(ERROR|FATAL)\]'
  rm -r /build
}

# Leaves the artifacts in /outbox, where a build on the host has them.
compile() {
  package
  cd /build
  rm cli/target/lib/embedded-postgres-binaries-*.jar
  mkdir /outbox
  cp -R --parents -t /outbox cli/target/{lib,outboxctl.jar} monitoring/target/lib smt-outbox-router/target/{*-plugin.tar.gz,jmx-exporter}
  rm -r /build
}

case ${1:-} in
  split | download | compile) "$1" ;;
  *) echo "Usage: build-from-source.sh split|download|compile" >&2; exit 2 ;;
esac
