package io.outboxcdc.bench.pipeline;

import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/** Seeded JSON payloads. They differ from each other, so that a batch compresses about as well as real events do. */
final class Orders {

    static final int COUNT = 1000;

    private Orders() {}

    /** Generates payloads of exactly this size, which a round trip through jsonb does not change. */
    static List<String> ofSize(int bytes) {
        Random random = new Random(bytes);
        return Stream.generate(() -> order(random, bytes)).limit(COUNT).toList();
    }

    private static String order(Random random, int bytes) {
        StringBuilder json = new StringBuilder("{\"id\": \"" + new UUID(random.nextLong(), random.nextLong()))
                .append("\", \"lines\": [")
                .append(line(random));
        while (json.length() < bytes - 90) {
            json.append(", ").append(line(random));
        }
        json.append("], \"comment\": \"");
        while (json.length() < bytes - 2) {
            json.append((char) ('a' + random.nextInt(26)));
        }
        return json.append("\"}").toString();
    }

    private static String line(Random random) {
        return "{\"sku\": \"" + Long.toHexString(random.nextLong()) + "\", \"cents\": " + random.nextInt(100_000)
                + ", \"quantity\": " + random.nextInt(1, 10) + "}";
    }
}
