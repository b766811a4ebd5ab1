package io.outboxcdc.router.internal.smt.header;

import java.util.Random;
import java.util.stream.Stream;

/** Seeded fuzz input: valid samples with a few characters inserted, deleted, replaced or repeated. */
final class Mutations {

    private static final String CHARACTERS =
            "{}[]\":,\\ \t\r\n\f\0-+.=;@/eE019afFgnultrü\u007f\u0085\u2003\ud83d\ude00";

    private Mutations() {}

    static Stream<String> of(int count, String... samples) {
        Random random = new Random(Long.getLong("property.seed", 28));
        return Stream.generate(() -> mutate(samples[random.nextInt(samples.length)], random))
                .limit(count);
    }

    private static String mutate(String sample, Random random) {
        StringBuilder text = new StringBuilder(sample);
        for (int edits = 1 + random.nextInt(3); edits > 0 && !text.isEmpty(); edits--) {
            int at = random.nextInt(text.length());
            int end = at + random.nextInt(text.length() - at + 1);
            char character = CHARACTERS.charAt(random.nextInt(CHARACTERS.length()));
            switch (random.nextInt(5)) {
                case 0 -> text.insert(end, character);
                case 1 -> text.deleteCharAt(at);
                case 2 -> text.setCharAt(at, character);
                case 3 -> text.delete(at, end);
                default -> text.insert(end, text.substring(at, end));
            }
        }
        return text.toString();
    }
}
