#!/bin/sh
# Grafana reads its administrator's password only when it creates its database, so this applies a later change of .env.
# A password that was set in Grafana itself stays until then.
set -eu

applied=$GF_PATHS_DATA/password.sha256
digest=$(printf %s "$GF_SECURITY_ADMIN_PASSWORD" | sha256sum)
if [ -e "$applied" ] && [ "$(cat "$applied")" != "$digest" ]; then
  printf '%s\n' "$GF_SECURITY_ADMIN_PASSWORD" |
    grafana cli --homepath "$GF_PATHS_HOME" --config "$GF_PATHS_CONFIG" --configOverrides "cfg:default.paths.data=$GF_PATHS_DATA" \
      admin reset-admin-password --password-from-stdin
fi
echo "$digest" >"$applied"
exec "$@"
