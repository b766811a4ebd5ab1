-- Limits the WAL that a slot can retain, unless a limit is already configured. Without one, a stopped connector can fill
-- the disk. A slot that exceeds the limit is lost and must be recovered, but the database keeps running.
SELECT $$ALTER SYSTEM SET max_slot_wal_keep_size = '4GB'$$
FROM pg_settings
WHERE name = 'max_slot_wal_keep_size' AND source = 'default' \gexec

SELECT FROM pg_reload_conf();
