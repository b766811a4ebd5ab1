package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;

import java.util.Optional;
import java.util.regex.Pattern;

/** Asks for a choice about TLS. The driver's default accepts any certificate, and the worker does not read {@code PGSSLMODE}. */
final class TlsReview {

    private static final String HOST = "database.hostname";
    private static final String MODE = "database.sslmode";
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[?::1]?");

    private TlsReview() {}

    /** Only a warning for a connector that already runs like this, since refusing its update would protect nothing. */
    static Optional<Problem> finding(Pipeline next, Optional<Pipeline> deployed) {
        return unsecuredHost(next).map(host -> {
            String object = "setting " + MODE;
            String problem = "the connector would log in to " + host + " without verifying the server";
            String fix = "Set " + MODE + "=verify-full and database.sslrootcert, or " + MODE
                    + "=prefer on a network that you trust.";
            return deployed.flatMap(TlsReview::unsecuredHost).isPresent()
                    ? Problem.warning(MODE, object, problem, fix)
                    : Problem.error(MODE, object, problem, fix);
        });
    }

    /** A host that a config provider supplies is unknown. */
    private static Optional<String> unsecuredHost(Pipeline pipeline) {
        boolean chosen = pipeline.settings().raw().entrySet().stream()
                .anyMatch(setting -> setting.getKey().matches("(database|driver)\\.sslmode")
                        && !setting.getValue().isBlank());
        return chosen || pipeline.readsBinlog() || pipeline.settings().isReference(HOST)
                ? Optional.empty()
                : pipeline.settings()
                        .text(HOST)
                        .filter(LOOPBACK.asMatchPredicate().negate());
    }
}
