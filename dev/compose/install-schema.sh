#!/usr/bin/env bash
# Prepares the database of docker-compose.yml. It is safe to run again.
set -euo pipefail

until pg_isready -q; do sleep 1; done
for script in /compose/wal-limit.sql /sql/[0-9]*.sql /compose/logins.sql; do
  psql -X -q -v ON_ERROR_STOP=1 -f "$script"
done
