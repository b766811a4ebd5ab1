-- outboxctl runs this before it first recovers an outbox without <outbox>_slot_log unattended, with <outbox>_recovery_stop as the name.
CREATE TABLE :table (slot_name name PRIMARY KEY);
COMMENT ON TABLE :table IS 'The slots whose connectors an unattended recovery has stopped, and must resume.';
