package io.outboxcdc.pipeline.kafka;

import java.util.List;
import java.util.stream.Stream;

/** Recognizes a string that an Avro converter wrote, without its registry: an optional schema id and union branch, then the exact length. */
final class AvroString {

    /** A zero byte and Confluent's or Apicurio's schema id. Apicurio can also put the id into a header. */
    private static final List<Integer> ID_BYTES = List.of(5, 9);

    private static final int MAX_VARINT_BYTES = 5;

    private AvroString() {}

    /** As {@link #start}, for bytes that may be plain text, whose first character can equal its length by chance. */
    static int guessStart(byte[] bytes) {
        return bytes.length == 0 || bytes[0] >= ' ' || (bytes[0] >= '\t' && bytes[0] <= '\r') ? 0 : start(bytes);
    }

    /** The index at which an Avro string's text starts; 0 if the bytes are not an Avro string. */
    static int start(byte[] bytes) {
        return Stream.concat(ID_BYTES.stream().filter(at -> at < bytes.length && bytes[0] == 0), Stream.of(0))
                .filter(at -> at < bytes.length)
                .flatMap(at -> bytes[at] == 0 || bytes[at] == 2 ? Stream.of(at + 1, at) : Stream.of(at))
                .map(at -> afterLength(bytes, at))
                .filter(start -> start > 0 && start < bytes.length)
                .findFirst()
                .orElse(0);
    }

    private static int afterLength(byte[] bytes, int at) {
        long zigzag = 0;
        for (int i = at; i < Math.min(bytes.length, at + MAX_VARINT_BYTES); i++) {
            zigzag |= (bytes[i] & 0x7FL) << (7 * (i - at));
            if (bytes[i] >= 0) {
                return zigzag == 2L * (bytes.length - i - 1) ? i + 1 : 0;
            }
        }
        return 0;
    }
}
