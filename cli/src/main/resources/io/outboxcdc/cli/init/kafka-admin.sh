#!/usr/bin/env bash
# Creates the SCRAM logins and the ACLs of the pipeline @name@. Run it with Kafka's tools on the PATH:
#
#   bash kafka-admin.sh BROKER:PORT ADMIN.properties [--relay]
#
# --relay adds a login for the polling relay. The script is safe to run again, and then keeps the passwords.
# Each password goes to a file LOGIN.password in @secrets@, or in $SECRETS_DIR.
# Afterwards, move each file to @secrets@ on the host that uses the login.
set -euo pipefail
umask 077

if [ $# -lt 2 ] || [ "${3:---relay}" != --relay ]; then
  echo "usage: $0 BROKER:PORT ADMIN.properties [--relay]" >&2
  exit 2
fi
kafka=(--bootstrap-server "$1" --command-config "$2")
secrets=${SECRETS_DIR:-@secrets@}
mkdir -p "$secrets"
credential=$(mktemp "$secrets/credential.XXXXXX")
trap 'rm -f "$credential"' EXIT

login() {
  local file="$secrets/$1.password" password
  if [ ! -s "$file" ]; then
    password=$(openssl rand -hex 24)
    echo "password=$password" > "$file"
  fi
  # Other users of this host could read a password on a command line.
  echo "SCRAM-SHA-512=$(cat "$file")" > "$credential"
  kafka-configs.sh "${kafka[@]}" --alter --entity-type users --entity-name "$1" --add-config-file "$credential"
}

allow() {
  kafka-acls.sh "${kafka[@]}" --add --allow-principal "User:$1" "${@:2}" > /dev/null
}
@logins@
if [ $# -gt 2 ]; then
  login @name@-relay
  allow @name@-relay --operation Read --operation Write --operation Create --resource-pattern-type prefixed --topic @name@.
  allow @name@-relay --operation Read --resource-pattern-type prefixed --group outbox-relay-
  allow @name@-relay --operation Write --resource-pattern-type prefixed --transactional-id outbox-relay-
fi

echo "The logins and ACLs of @name@ are in place. The passwords are in $secrets."
