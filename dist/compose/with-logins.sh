#!/usr/bin/env bash
# Starts the monitor's container. It stores the passwords in PGPASSFILE, so that outboxctl can use either login there.
set -euo pipefail

entry() {
  local escaped=${2//\\/\\\\}
  printf '*:*:*:%s:%s\n' "$1" "${escaped//:/\\:}"
}

(
  umask 077
  { entry outbox_monitor "$OUTBOX_MONITOR_PASSWORD"; entry outbox_recovery "$OUTBOX_RECOVERY_PASSWORD"; } >"$PGPASSFILE"
)
if [ "$1" = slot-monitor ]; then
  # The monitor reads its passwords from the variables.
  unset PGPASSFILE PGUSER
  export PGPASSWORD=$OUTBOX_MONITOR_PASSWORD
fi
exec "$@"
