-- A delayed event keeps its id in the outbox, where random ids multiply the WAL. This is the outbox's own default, a UUIDv7.
ALTER TABLE delayed_event ALTER id SET DEFAULT encode(set_bit(set_bit(overlay(uuid_send(gen_random_uuid())
    PLACING substr(int8send((extract(epoch FROM clock_timestamp()) * 1000)::bigint), 3) FROM 1 FOR 6), 52, 1), 53, 1), 'hex')::uuid;
