#!/bin/sh
# Installs or upgrades the plugin on a Kafka Connect worker, from the jar and the archive beside this script.
# An installed Debezium keeps its version, because a directory with two versions fails every connector that uses it.
# The worker may be running. It keeps the release that it has loaded until it restarts.
set -eu
# The worker often runs as another user.
umask 022

if [ $# -lt 1 ] || [ $# -gt 2 ] || [ -z "$1" ] || [ "${1#-}" != "$1" ]; then
  cat >&2 <<'USAGE'
Usage: sh install-plugin.sh PLUGIN_PATH [JAR]
  PLUGIN_PATH  The worker's plugin.path (directories, separated by commas), or the directory of one Debezium connector.
  JAR          Another release's smt-outbox-router-VERSION.jar, to install instead of @version@.
USAGE
  exit 2
fi
artifact=${2:-$(dirname "$0")/smt-outbox-router-@version@.jar}
artifact=${artifact%.jar}
name=${artifact##*/}
replace_debezium=docs/how-to/install.md#replace-debezium

refuse() {
  printf 'install-plugin: %s\nNothing was changed.\n' "$*" >&2
  exit 1
}

# Calls a function with each line that is not empty.
each_line() {
  printf '%s\n' "$2" | while IFS= read -r line; do
    [ -z "$line" ] || "$1" "$line"
  done
}

resolve_directory() {
  printf '%s/%s\n' "$(CDPATH='' cd -P "${1%/*}" && pwd)" "${1##*/}"
}

# Prints the jars of the Debezium connectors that the plugin works with, below a directory.
connector_jars() {
  [ -d "$1" ] || refuse "'$1' is not a directory. Create it, or correct the path."
  jars=$(find -L "$1" -type f \( -name 'debezium-connector-postgres*.jar' \
    -o -name 'debezium-connector-mysql*.jar' -o -name 'debezium-connector-mariadb*.jar' \)) || refuse "cannot search $1."
  each_line resolve_directory "$jars"
}

debezium_version() {
  printf '%s\n' "${1##*/}" | sed 's/^debezium-connector-[a-z]*-\{0,1\}//; s/\.jar$//'
}

installed_jars() {
  find "$1" -name 'smt-outbox-router*.jar'
}

is_connector_directory() {
  for jar in "$1"/debezium-*.jar "$1"/lib/debezium-*.jar; do
    [ ! -f "$jar" ] || return 0
  done
  return 1
}

# Prints the connector's jar if its directory is to get the plugin.
select_connector() {
  folder=${1%/*}
  version=$(debezium_version "$1")
  if [ "$1" = "$postgres" ]; then
    case $version in
      [01].* | 2.[0-6].*) refuse "$folder has Debezium $version, but the plugin needs 2.7 or later. See $replace_debezium." ;;
      2.* | 3.[01].*) echo "OutboxConnector needs Debezium 3.2 or later, so keep Debezium's connector class." >&2 ;;
    esac
  elif [ -z "$(installed_jars "$folder")" ]; then
    # The connector may be another team's. Debezium's image has all of them.
    if [ "$folder" != "$named" ] && [ "$folder" != "$named/lib" ]; then
      [ -n "$postgres" ] || echo "Leaving $folder unchanged. To use the plugin with that connector, pass its directory." >&2
      return 0
    fi
    case $version in
      [012].* | 3.[012].*)
        echo "Skipping $folder: it has Debezium $version, but MySQL and MariaDB need 3.3 or later." >&2
        return 0
        ;;
    esac
  fi
  [ -f "$artifact.jar" ] || refuse "$artifact.jar is missing. Keep it beside this script."
  [ -w "$folder" ] || refuse "$folder is not writable. Run this as its owner."
  # A running worker would look for its providers in the new jar, which has other ones.
  [ -z "$(find "$folder" -type f -name 'smt-outbox-router-0.[1-7].*.jar')" ] ||
    refuse "$folder has a plugin before 0.8.0. Stop the worker, delete that jar, and run this again."
  if [ -n "$(installed_jars "$folder")" ]; then
    ln -sf "$name.jar" "$folder/$name.link" ||
      refuse "cannot create a symbolic link in $folder. Stop the worker, delete the plugin's jar there, and run this again."
    rm -f "$folder/$name.link"
  fi
  printf '%s\n' "$1"
}

unpack_archive() {
  [ -f "$artifact-plugin.tar.gz" ] || refuse "$artifact-plugin.tar.gz is missing. Keep it beside $name.jar."
  folder=$1/debezium-connector-postgres
  [ ! -d "$folder" ] || [ -z "$(ls -A "$folder")" ] ||
    refuse "$folder has files, but not Debezium's connector. Move it out of plugin.path."
  [ -w "$1" ] || refuse "$1 is not writable. Run this as its owner."
  tar xzf "$artifact-plugin.tar.gz" -C "$1" || {
    # The next run would take the unpacked part for an installed Debezium.
    rm -rf "$folder"
    refuse "cannot unpack $artifact-plugin.tar.gz. Check its checksum, and the free space in $1."
  }
  echo "Installed $name with its Debezium in $folder."
  warn_if_private "$folder"
}

warn_if_private() {
  [ -n "$(find "$1" -prune -perm -005)" ] ||
    echo "Only its owner and group can read $1. Unless the worker runs as one of them, run chmod o+rx on it." >&2
}

# At each reconnect, every Debezium connector of a running worker reopens the loaded jar by its path to read its service files.
# So the path must remain, as a link. A starting worker resolves links first, and therefore finds only the new jar.
retire_jar() {
  old=$1
  [ "$old" != "$folder/$name.jar" ] || return 0
  if [ -L "$old" ]; then
    case $(readlink "$old") in
      smt-outbox-router*.jar | "$folder"/smt-outbox-router*.jar) ;;
      # The worker knows this jar by the link's target.
      *) rm -f "$old" ;;
    esac
    return 0
  fi
  # A relative link survives a move of the directory, but works only beside the new jar.
  if [ "${old%/*}" = "$folder" ]; then target=$name.jar; else target=$folder/$name.jar; fi
  ln -sf "$target" "$old.part"
  mv -f "$old.part" "$old"
  echo "A running worker still needs $old. After the restart, and before you copy the directory, delete it."
}

add_jar() {
  folder=${1%/*}
  # A rename leaves the file that a running worker has open intact.
  cp "$artifact.jar" "$folder/$name.part"
  chmod 644 "$folder/$name.part"
  mv -f "$folder/$name.part" "$folder/$name.jar"
  echo "Installed $name beside Debezium $(debezium_version "$1") in $folder."
  each_line retire_jar "$(installed_jars "$folder")"
  warn_if_private "$folder"
}

if [ $# -eq 2 ]; then
  case ${2##*/} in
    smt-outbox-router-0.[1-9].* | smt-outbox-router-0.1[01].*) refuse "'$2' precedes 0.12.0. Stop the worker, and replace the jar by hand." ;;
    smt-outbox-router-*.jar) [ -f "$2" ] || refuse "'$2' does not exist." ;;
    *) refuse "'$2' is not named smt-outbox-router-VERSION.jar. Separate several plugin directories with commas." ;;
  esac
fi
directories=$(printf '%s\n' "$1" | tr , '\n' | sed 's/^[[:space:]]*//; s/[[:space:]]*$//; /^$/d')
[ -n "$directories" ] || refuse "'$1' names no directory."
first=$(printf '%s\n' "$directories" | head -n 1)
found=$(each_line connector_jars "$directories")
found=$(printf '%s\n' "$found" | sort -u)
# Only a single directory can name a connector. A list is a plugin.path.
named=
[ "$directories" != "$first" ] || named=$(CDPATH='' cd -P "$first" && pwd)
postgres=$(printf '%s\n' "$found" | sed -n '\|/debezium-connector-postgres[^/]*$|p')
[ "$(printf '%s\n' "$postgres" | wc -l)" -eq 1 ] || refuse "found several copies of Debezium's PostgreSQL connector:
$postgres
Pass the directory of the one that your connector uses. If they share a directory, see $replace_debezium."
selected=$(each_line select_connector "$found")

# Unpacking into another connector's directory would mix two versions of Debezium.
if [ -z "$postgres" ] && ! is_connector_directory "$first"; then
  unpack_archive "$first"
elif [ -z "$selected" ]; then
  refuse "$first has no Debezium connector that the plugin works with. Pass the worker's plugin.path."
fi
each_line add_jar "$selected"
echo "Restart the worker to load it."
