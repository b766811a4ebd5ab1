package io.outboxcdc.router.internal.connector.output;

import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.link.RejectedException.Scope;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Classifies an exception of a transform or converter by its types and frames. Messages are never shown: they quote rows. */
record Failure(List<Throwable> causes) {

    private static final int MAX_CAUSES = 16;
    private static final Pattern SETUP = Pattern.compile(
            "\\.(ConfigException|MalformedURLException|SSLHandshakeException|ClassNotFoundException)$"
                    + "|\\.\\w*(NotAuthorized|Unauthorized|Forbidden|AccessDenied|Auth(entication|orization|Error)?|Credentials?)Exception$");
    private static final Pattern TRANSIENT = Pattern.compile(
            "\\.(Retriable|RateLimitedClient|Socket|UnknownHost|UnresolvedAddress|ClosedChannel|HttpClosed|Interrupted|\\w*Timeout)Exception$");
    private static final Pattern TLS = Pattern.compile("\\.SSLException$");
    private static final Pattern CLOSED = Pattern.compile("\\.(EOF|Socket|ClosedChannel|\\w*Timeout)Exception$");

    /** The JDK's words for a lost connection. They are all that Apicurio keeps of the cause. */
    private static final Pattern CLOSED_TEXT = Pattern.compile(
            "Remote host (terminated|closed)|peer shut down|Connection reset|Broken pipe|Connection closed");

    private static final Pattern TYPE_CHECK = Pattern.compile(
            "org\\.apache\\.kafka\\.connect\\.(converters\\..*|transforms\\.util\\.Requirements)|io\\.debezium\\.converters\\..*");

    static Failure of(Throwable error) {
        return new Failure(Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList());
    }

    boolean isOutage() {
        return isInterruptedHandshake()
                || answer().map(RegistryAnswer::isOutage)
                        .orElseGet(() -> !hasType(SETUP)
                                && (hasType(TRANSIENT) || causes.stream().anyMatch(Failure::isHttpIo)));
    }

    /** A load balancer without a backend closes the connection. The JDK throws the same type as for an untrusted certificate. */
    private boolean isInterruptedHandshake() {
        boolean tls =
                hasType(TLS) || answer().filter(RegistryAnswer::isTlsError).isPresent();
        return tls
                && (hasType(CLOSED)
                        || causes.stream()
                                .anyMatch(cause -> CLOSED_TEXT
                                        .matcher(String.valueOf(cause.getMessage()))
                                        .find()));
    }

    /** The rejection of this record; empty if settings or credentials are at fault instead. */
    Optional<RejectedException> rejection(String step, DeadLetterReason reason) {
        String why = describe(step);
        if (answer().isPresent()) {
            return answer().filter(answer -> answer.refusesSchema() || answer.lacksSchema())
                    .map(answer -> new RejectedException(
                            DeadLetterReason.SCHEMA_REJECTED,
                            answer.refusesSchema() ? Scope.RECORD : Scope.UNKNOWN,
                            why));
        }
        boolean typeCheck = origin().filter(
                        frame -> TYPE_CHECK.matcher(frame.getClassName()).matches())
                .isPresent();
        // Any other error in a schema registry's client means an unreadable response, such as a login page, so the
        // record is not at fault.
        return hasType(SETUP) || causes.stream().anyMatch(cause -> passed(cause, ".rest.client."))
                ? Optional.empty()
                : Optional.of(new RejectedException(reason, typeCheck ? Scope.TYPE : Scope.UNKNOWN, why));
    }

    String describe(String step) {
        return step
                + answer().map(answer -> " failed at its schema registry (" + answer + ")")
                        .orElseGet(() -> " failed with " + root().getClass().getName()
                                + origin().map(frame -> " at " + frame).orElse(""));
    }

    private Optional<RegistryAnswer> answer() {
        return causes.stream()
                .flatMap(cause -> RegistryAnswer.in(cause).stream())
                .findFirst();
    }

    private Throwable root() {
        return causes.get(causes.size() - 1);
    }

    private Optional<StackTraceElement> origin() {
        return Stream.of(root().getStackTrace())
                .filter(frame -> !frame.getClassName().startsWith("java."))
                .findFirst();
    }

    private boolean hasType(Pattern names) {
        for (Throwable cause : causes) {
            for (Class<?> type = cause.getClass(); type != null; type = type.getSuperclass()) {
                if (names.matcher(type.getName()).find()) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether this is an I/O error of an HTTP client. Parsers throw IOException for bad data too, and waiting for those would
     * never end.
     */
    private static boolean isHttpIo(Throwable cause) {
        return cause instanceof IOException && passed(cause, ".http.");
    }

    private static boolean passed(Throwable cause, String packagePart) {
        return Stream.of(cause.getStackTrace())
                .anyMatch(frame -> frame.getClassName().contains(packagePart));
    }
}
