#!/bin/sh
# Installs or upgrades the plugin on a Kafka Connect worker, from the jar and the archive beside this script.
# An installed Debezium keeps its version, because a directory with two versions fails every connector that uses it.
set -eu

if [ $# -ne 1 ] || [ -z "$1" ] || [ "${1#-}" != "$1" ]; then
  echo "Usage: sh install-plugin.sh PLUGIN_PATH, which is the worker's plugin.path: directories, separated by commas" >&2
  exit 2
fi
name=smt-outbox-router-@version@
artifact=$(dirname "$0")/$name

refuse() {
  printf 'install-plugin: %s\nNothing was changed.\n' "$*" >&2
  exit 1
}

# Prints the jars of Debezium's PostgreSQL connector below a directory, with the directory's links resolved.
connector_jars() {
  jars=$(find -L "$1" -name 'debezium-connector-postgres*.jar' -type f) || refuse "cannot search $1."
  printf '%s\n' "$jars" | while IFS= read -r jar; do
    [ -z "$jar" ] || printf '%s/%s\n' "$(CDPATH='' cd -P "${jar%/*}" && pwd)" "${jar##*/}"
  done
}

unpack_archive() {
  [ -f "$artifact-plugin.tar.gz" ] || refuse "$artifact-plugin.tar.gz is missing. Keep it beside this script."
  folder=$1/debezium-connector-postgres
  [ ! -d "$folder" ] || [ -z "$(ls -A "$folder")" ] ||
    refuse "$folder has files, but not Debezium's connector. Move it out of plugin.path."
  [ -w "$1" ] || refuse "$1 is not writable. Run this as its owner."
  tar xzf "$artifact-plugin.tar.gz" -C "$1"
  echo "Installed $name with its Debezium in $folder."
}

add_jar() {
  folder=${1%/*}
  version=${1##*/debezium-connector-postgres}
  version=${version#-}
  version=${version%.jar}
  case $version in
    [01].* | 2.[0-6].*)
      refuse "$folder has Debezium $version, but the plugin needs 2.7 or later. See docs/how-to/install-the-router.md#replace-debezium."
      ;;
    2.* | 3.[01].*) echo "OutboxConnector needs Debezium 3.2 or later, so keep Debezium's connector class." ;;
  esac
  [ -f "$artifact.jar" ] || refuse "$artifact.jar is missing. Keep it beside this script."
  [ -w "$folder" ] || refuse "$folder is not writable. Run this as its owner."
  # A rename leaves the file that a running worker has open intact.
  cp "$artifact.jar" "$folder/$name.part"
  chmod 644 "$folder/$name.part"
  mv -f "$folder/$name.part" "$folder/$name.jar"
  find "$folder" -name 'smt-outbox-router*.jar' ! -name "$name.jar" -exec rm -f {} +
  echo "Installed $name beside Debezium $version in $folder."
}

directories=$(printf '%s\n' "$1" | tr , '\n' | sed 's/^[[:space:]]*//; s/[[:space:]]*$//; /^$/d')
found=$(printf '%s\n' "$directories" | while IFS= read -r directory; do
  [ -d "$directory" ] || refuse "'$directory' is not a directory. Create it, or correct the path."
  connector_jars "$directory"
done)
found=$(printf '%s\n' "$found" | sort -u)

if [ -z "$found" ]; then
  unpack_archive "$(printf '%s\n' "$directories" | head -n 1)"
elif [ "$(printf '%s\n' "$found" | wc -l)" -eq 1 ]; then
  add_jar "$found"
else
  refuse "found several copies of Debezium's PostgreSQL connector:
$found
Pass the directory of the one that your connector uses. If they share a directory, see docs/how-to/install-the-router.md#replace-debezium."
fi
echo "Restart the worker to load it."
