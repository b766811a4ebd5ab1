#!/usr/bin/env bash
# Prepares the database of docker-compose.yml. It is safe to run again.
set -euo pipefail

sql() {
  psql -X -qAt -v ON_ERROR_STOP=1 "$@"
}

slot_is_lost() {
  # The registry of a release before 0.13.0 is still in public.
  local -x PGOPTIONS='-c search_path=outbox_cdc,public'
  [ -n "$(sql -c "SELECT to_regclass('outbox_slot')")" ] &&
    [ -n "$(sql -c "SELECT slot_name FROM outbox_slot LEFT JOIN pg_replication_slots AS slot USING (slot_name)
                    WHERE slot.slot_name IS NULL OR slot.wal_status = 'lost'")" ]
}

# Ignoring the variable would replace its password with the demo's.
refuse_renamed() {
  if [ -n "${!1:-}" ]; then
    echo "$1 is no longer read. Move its value to $2, remove it from .env and your environment, and run 'docker compose up -d' again." >&2
    exit 1
  fi
}

refuse_renamed OUTBOX_CDC_PASSWORD OUTBOX_DB_PASSWORD
refuse_renamed OUTBOX_UPKEEP_PASSWORD OUTBOX_MAINTENANCE_PASSWORD
until pg_isready -q; do sleep 1; done
sql -f /compose/wal-limit.sql
if slot_is_lost; then
  # The scripts refuse a lost slot, and a failure here would keep the monitor from starting.
  echo "A slot is lost, so the schema is not updated. Run 'docker compose up -d' again after the monitor has recovered it."
else
  for script in /sql/[0-9]*.sql; do
    sql -f "$script"
  done
fi
sql -f /compose/logins.sql
