package io.outboxcdc.service;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** An HTTP request of a {@link ReadOnlyServer}. {@code token} is its bearer token, or empty text. */
public record Request(
        String path, Map<String, String> query, @Nullable String accept, String token) {
    static Request of(HttpExchange exchange) {
        Map<String, String> query = new HashMap<>();
        for (String parameter :
                Objects.toString(exchange.getRequestURI().getRawQuery(), "").split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            query.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        Headers headers = exchange.getRequestHeaders();
        String authorization = Objects.toString(headers.getFirst("Authorization"), "");
        return new Request(
                exchange.getRequestURI().getPath(),
                query,
                headers.getFirst("Accept"),
                authorization.replaceFirst("(?i)^Bearer +", ""));
    }

    @Override
    public String toString() {
        return path;
    }
}
