#!/usr/bin/env bash
# Succeeds while the monitor is live. An unavailable database or cluster raises an alert instead, since a restart would not fix it.
set -euo pipefail
port=$(tr '\0' ' ' </proc/1/cmdline | sed -n 's/.* --port[= ]\([0-9]*\).*/\1/p')
if [[ -z $port && -f $MONITOR_PROPERTIES ]]; then
  port=$(sed -n 's/^http\.port=//p' "$MONITOR_PROPERTIES" | tail -n 1)
fi
exec 3<>"/dev/tcp/127.0.0.1/${port:-8090}"
printf 'GET /health/live HTTP/1.0\r\n\r\n' >&3
read -r _ status _ <&3
[[ $status == 200 ]]
