-- outboxctl deadletters runs this before the first redrive or discard, with <outbox>_dead_letter as the name.
CREATE TABLE :journal (
    topic_id text, record_partition int, record_offset bigint, record_millis bigint NOT NULL,
    letter_fingerprint uuid NOT NULL, event_id text NOT NULL, reason text NOT NULL,
    state text NOT NULL DEFAULT 'unresolved' CHECK (state IN ('unresolved', 'redriven', 'discarded', 'delivered')),
    resolved_at timestamptz, resolved_by name,
    PRIMARY KEY (topic_id, record_partition, record_offset));
CREATE INDEX ON :journal (letter_fingerprint);
CREATE INDEX ON :journal (topic_id, record_partition, record_offset) WHERE state = 'unresolved';
COMMENT ON TABLE :journal IS 'Which dead letters are resolved. Written by outboxctl deadletters.';
