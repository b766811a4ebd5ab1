package io.outboxcdc.service;

import java.net.URI;
import java.net.URISyntaxException;

/** Parses the address of an HTTP server. */
public final class HttpUrl {
    private HttpUrl() {}

    /**
     * Accepts an HTTP or HTTPS URL, or {@code host:port}, which means HTTP unless the port is 443.
     *
     * @param credentialsHint where a user and password belong instead
     * @throws IllegalArgumentException with a message to print after the option's name; it omits the URL, which may be secret
     */
    public static URI parse(String text, String credentialsHint) {
        String url = text.strip();
        if (url.matches("[^/]+:\\d+(/.*)?")) {
            url = (url.matches("[^/]+:443(/.*)?") ? "https://" : "http://") + url;
        }
        if (!url.matches("(?is)https?://.*")) {
            throw new IllegalArgumentException("must be host:port, or begin with http:// or https://");
        }
        URI uri;
        try {
            uri = new URI(url);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("is not a valid URL: " + e.getReason());
        }
        if (String.valueOf(uri.getRawAuthority()).contains("@")) {
            throw new IllegalArgumentException("contains a user or password; " + credentialsHint);
        }
        if (uri.getHost() == null || uri.getPort() > 65_535) {
            throw new IllegalArgumentException(
                    "has no valid host and port; use one host name of letters, digits, hyphens and dots");
        }
        return uri;
    }
}
