package io.outboxcdc.monitor.alert;

import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A receiver's response. Some services report a failure in the body of a successful one.
 *
 * @param excerpt the start of the body, on one line
 */
public record HttpAnswer(int status, String excerpt) {

    private static final int EXCERPT_LENGTH = 200;
    private static final int SHORTEST_SECRET = 4;

    /** Hides the parts of the URL's path and query, because error pages quote them and they contain a webhook's secret. */
    static HttpAnswer of(int status, String body, URI url) {
        List<String> secrets = Stream.of(url.getRawPath(), url.getPath(), url.getRawQuery(), url.getQuery())
                .flatMap(Stream::ofNullable)
                .flatMap(part -> Stream.of(part.split("[/&=]", -1)))
                .filter(part -> part.length() >= SHORTEST_SECRET)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String text = body;
        for (String secret : secrets) {
            text = text.replace(secret, "***");
        }
        text = text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Z}]+", " ").strip();
        return new HttpAnswer(
                status, text.length() > EXCERPT_LENGTH ? text.substring(0, EXCERPT_LENGTH) + "..." : text);
    }

    @Override
    public String toString() {
        return "HTTP " + status + (excerpt.isEmpty() ? "" : " (" + excerpt + ")");
    }
}
