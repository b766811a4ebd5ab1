#!/usr/bin/env bash
# Prints the worker's settings: the file that is given, then what the environment says otherwise. Of a setting that is
# there twice, java.util.Properties takes the last.
set -euo pipefail
defaults=$1

# The variables that users of Debezium's Connect image know, and the worker's setting behind each.
named=(
  BOOTSTRAP_SERVERS=bootstrap.servers
  GROUP_ID=group.id
  CONFIG_STORAGE_TOPIC=config.storage.topic
  OFFSET_STORAGE_TOPIC=offset.storage.topic
  STATUS_STORAGE_TOPIC=status.storage.topic
  KEY_CONVERTER=key.converter
  VALUE_CONVERTER=value.converter
  OFFSET_FLUSH_INTERVAL_MS=offset.flush.interval.ms
  OFFSET_FLUSH_TIMEOUT_MS=offset.flush.timeout.ms
  SHUTDOWN_TIMEOUT=task.shutdown.graceful.timeout.ms
  HOST_NAME=rest.advertised.host.name
  ADVERTISED_HOST_NAME=rest.advertised.host.name
  ADVERTISED_PORT=rest.advertised.port
)

# Java reads Latin-1 and escapes, in UTF-16.
escaped() {
  local text=$1 char code i bytes byte
  for ((i = 0; i < ${#text}; i++)); do
    char=${text:i:1}
    case $char in
      [\ -~]) [[ $char != '\' && ($char != ' ' || $i != 0) ]] && printf '%s' "$char" && continue ;;
    esac
    read -ra bytes <<< "$(printf '%s' "$char" | od -An -tu1)"
    code=${bytes[0]}
    if ((${#bytes[@]} > 1)); then
      code=$((code & (0x7f >> ${#bytes[@]})))
      for byte in "${bytes[@]:1}"; do
        code=$((code << 6 | (byte & 0x3f)))
      done
    fi
    if ((code > 0xffff)); then
      printf '\\u%04x' $((0xd7c0 + (code >> 10))) $((0xdc00 + (code & 0x3ff)))
    else
      printf '\\u%04x' "$code"
    fi
  done
}

setting() {
  printf '%s=%s\n' "$1" "$(escaped "$2")"
}

cat "$defaults"
printf '\n# From the environment.\n'
# Without a host name the worker listens on all interfaces, and tells the others its own address.
setting listeners "http://${REST_HOST_NAME:-${HOST_NAME:-}}:${REST_PORT:-8083}"

# As in Kafka's own image: _ is a dot, __ an underscore, ___ a hyphen.
for variable in "${!CONNECT_@}"; do
  name=${variable#CONNECT_}
  name=${name//___/-}
  name=${name//__/ }
  name=${name//_/.}
  name=${name// /_}
  setting "$(printf '%s' "$name" | tr '[:upper:]' '[:lower:]')" "${!variable}"
done

for pair in "${named[@]}"; do
  variable=${pair%%=*}
  if [[ -n ${!variable:-} ]]; then
    setting "${pair#*=}" "${!variable}"
  fi
done
