package io.outboxcdc.delivery.ledger;

import java.nio.ByteBuffer;
import java.util.UUID;

/** The binary encodings of the items that a {@link Reconciliation} sorts. */
final class Codecs {

    private static final int ID = 16;
    private static final int POSITION = Integer.BYTES + Long.BYTES;
    private static final int SEQUENCE = 2 * Long.BYTES;

    static final Codec<CommittedEvent> COMMITTED = new Codec<>() {
        @Override
        public int bytes() {
            return ID + AggregateKey.BYTES + Long.BYTES + 1 + SEQUENCE + Integer.BYTES;
        }

        @Override
        public void write(CommittedEvent event, ByteBuffer to) {
            writeId(event.id(), to);
            writeAggregate(event.aggregate(), to);
            to.putLong(event.createdAtMicros());
            Sequence sequence = event.sequence();
            to.put((byte) ((sequence == null ? 0 : 1) | (event.retained() ? 2 : 0) | (event.selected() ? 4 : 0)));
            writeSequence(sequence == null ? Sequence.of(0) : sequence, to);
            to.putInt(event.label());
        }

        @Override
        public CommittedEvent read(ByteBuffer from) {
            UUID id = readId(from);
            AggregateKey aggregate = readAggregate(from);
            long createdAtMicros = from.getLong();
            byte flags = from.get();
            Sequence sequence = readSequence(from);
            return new CommittedEvent(
                    id,
                    aggregate,
                    createdAtMicros,
                    (flags & 2) != 0,
                    (flags & 1) != 0 ? sequence : null,
                    (flags & 4) != 0,
                    from.getInt());
        }
    };

    static final Codec<Sighting> SIGHTING = new Codec<>() {
        @Override
        public int bytes() {
            return ID + POSITION + 1;
        }

        @Override
        public void write(Sighting sighting, ByteBuffer to) {
            writeId(sighting.id(), to);
            writePosition(sighting.position(), to);
            to.put((byte) ((sighting.deadLetter() ? 1 : 0) | (sighting.later() ? 2 : 0)));
        }

        @Override
        public Sighting read(ByteBuffer from) {
            UUID id = readId(from);
            Position position = readPosition(from);
            byte flags = from.get();
            return new Sighting(id, position, (flags & 1) != 0, (flags & 2) != 0);
        }
    };

    static final Codec<Arrival> ARRIVAL = new Codec<>() {
        @Override
        public int bytes() {
            return AggregateKey.BYTES + POSITION + SEQUENCE + ID + 1;
        }

        @Override
        public void write(Arrival arrival, ByteBuffer to) {
            writeAggregate(arrival.aggregate(), to);
            writePosition(arrival.position(), to);
            writeSequence(arrival.sequence(), to);
            writeId(arrival.id(), to);
            to.put((byte) ((arrival.retained() ? 1 : 0) | (arrival.selected() ? 2 : 0)));
        }

        @Override
        public Arrival read(ByteBuffer from) {
            AggregateKey aggregate = readAggregate(from);
            Position position = readPosition(from);
            Sequence sequence = readSequence(from);
            UUID id = readId(from);
            byte flags = from.get();
            return new Arrival(aggregate, position, sequence, id, (flags & 1) != 0, (flags & 2) != 0);
        }
    };

    private Codecs() {}

    private static void writeId(UUID id, ByteBuffer to) {
        to.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    private static UUID readId(ByteBuffer from) {
        return new UUID(from.getLong(), from.getLong());
    }

    private static void writeAggregate(AggregateKey key, ByteBuffer to) {
        to.putLong(key.high()).putLong(key.low());
    }

    private static AggregateKey readAggregate(ByteBuffer from) {
        return new AggregateKey(from.getLong(), from.getLong());
    }

    private static void writePosition(Position position, ByteBuffer to) {
        to.putInt(position.lane()).putLong(position.offset());
    }

    private static Position readPosition(ByteBuffer from) {
        return new Position(from.getInt(), from.getLong());
    }

    private static void writeSequence(Sequence sequence, ByteBuffer to) {
        to.putLong(sequence.major()).putLong(sequence.minor());
    }

    private static Sequence readSequence(ByteBuffer from) {
        return new Sequence(from.getLong(), from.getLong());
    }
}
