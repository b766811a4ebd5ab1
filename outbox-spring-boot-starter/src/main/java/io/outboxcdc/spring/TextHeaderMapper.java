package io.outboxcdc.spring;

import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.springframework.kafka.support.SimpleKafkaHeaderMapper;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/**
 * Maps text headers, which the router writes, to strings. Given bytes, Spring would read "1234" as a binary int and could not
 * read a UUID.
 */
final class TextHeaderMapper extends SimpleKafkaHeaderMapper {

    @Override
    public void toHeaders(Headers source, Map<String, Object> target) {
        for (Header header : source) {
            byte[] bytes = header.value();
            if (bytes != null) {
                target.put(header.key(), decode(bytes));
            }
        }
    }

    /** Returns a String, or the bytes if they are not text. */
    static Object decode(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf('\0') < 0 && Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8)) ? text : bytes;
    }
}
