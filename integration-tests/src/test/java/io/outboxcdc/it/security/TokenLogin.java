package io.outboxcdc.it.security;

import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredJws;

import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A login plugin with a client property of its own. It issues unsigned tokens, which the test's broker accepts. */
public final class TokenLogin implements AuthenticateCallbackHandler {

    static final String SUBJECT = "token.login.subject";

    private String subject = "";

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
        subject = Objects.requireNonNull(settings.get(SUBJECT), SUBJECT + " is missing")
                .toString();
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (!(callback instanceof OAuthBearerTokenCallback request)) {
                throw new UnsupportedCallbackException(callback);
            }
            String claims = "{\"sub\":\"%s\",\"exp\":%d}"
                    .formatted(subject, Instant.now().getEpochSecond() + 3_600);
            request.token(new OAuthBearerUnsecuredJws(
                    encoded("{\"alg\":\"none\"}") + "." + encoded(claims) + ".", "sub", "scope"));
        }
    }

    private static String encoded(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(UTF_8));
    }

    @Override
    public void close() {}
}
