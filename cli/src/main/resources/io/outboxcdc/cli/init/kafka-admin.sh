#!/usr/bin/env bash
# Creates the SCRAM logins and the ACLs of the pipeline @name@. Run it with Kafka's tools on the PATH:
#
#   bash kafka-admin.sh BROKER:PORT ADMIN.properties [--relay] [--remove]
#
# --relay adds a login for the polling relay. The script is safe to run again, because it changes no existing login.
# Each new password goes to a file LOGIN.password in @secrets@, or in $SECRETS_DIR.
# Afterwards, move each file to @secrets@ on the host that uses the login.
#
# --remove deletes the logins and ACLs instead. It keeps what other pipelines may share: the workers' login and ACLs,
# and the consumers' logins and group ACLs.
set -euo pipefail
umask 077

usage() {
  echo "usage: $0 BROKER:PORT ADMIN.properties [--relay] [--remove]" >&2
  exit 2
}

[ $# -ge 2 ] || usage
relay=false remove=false status=0
for option in "${@:3}"; do
  case $option in
    --relay) relay=true ;;
    --remove) remove=true ;;
    *) usage ;;
  esac
done
kafka=(--bootstrap-server "$1" --command-config "$2")
secrets=${SECRETS_DIR:-@secrets@}
if ! $remove; then
  existing=$(kafka-configs.sh "${kafka[@]}" --describe --entity-type users)
  mkdir -p "$secrets"
  credential=$(mktemp "$secrets/credential.XXXXXX")
  trap 'rm -f "$credential"' EXIT
fi

is_own() {
  [[ $1 =~ ^@name@-(connector|monitor|operator|relay)$ ]]
}

login() {
  if ! $remove; then
    create_login "$1"
  elif is_own "$1"; then
    # Continue after an error, because an interrupted run may have deleted this login already.
    kafka-configs.sh "${kafka[@]}" --alter --entity-type users --entity-name "$1" --delete-config SCRAM-SHA-512 || status=1
  fi
}

create_login() {
  local file="$secrets/$1.password" password
  if grep -F "user-principal '$1' " <<< "$existing" | grep SCRAM-SHA-512 > /dev/null; then
    echo "The login $1 exists, and keeps its password."
    return
  fi
  if [ ! -s "$file" ]; then
    password=$(openssl rand -hex 24)
    echo "password=$password" > "$file"
  fi
  # Other users of this host could read a password on a command line.
  echo "SCRAM-SHA-512=$(cat "$file")" > "$credential"
  kafka-configs.sh "${kafka[@]}" --alter --entity-type users --entity-name "$1" --add-config-file "$credential"
}

allow() {
  if ! $remove; then
    kafka-acls.sh "${kafka[@]}" --add --allow-principal "User:$1" "${@:2}" > /dev/null
  elif is_own "$1" || [[ $1 != "@worker@" && $* == *" --topic "* ]]; then
    kafka-acls.sh "${kafka[@]}" --remove --force --allow-principal "User:$1" "${@:2}" > /dev/null
  fi
}
@logins@
if $relay; then
  login @name@-relay
  allow @name@-relay --operation Read --operation Write --operation Create --operation DescribeConfigs --resource-pattern-type prefixed --topic @name@.
  allow @name@-relay --operation Read --resource-pattern-type prefixed --group outbox-relay-
  allow @name@-relay --operation Write --resource-pattern-type prefixed --transactional-id outbox-relay-
fi

if ! $remove; then
  echo "The logins and ACLs of @name@ are in place. New passwords are in $secrets."
elif [ "$status" = 0 ]; then
  echo "The logins and ACLs of @name@ are removed."
else
  echo "The ACLs of @name@ are removed, but some logins were absent or could not be deleted." >&2
fi
exit "$status"
