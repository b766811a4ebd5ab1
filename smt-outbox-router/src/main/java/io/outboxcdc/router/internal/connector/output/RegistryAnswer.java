package io.outboxcdc.router.internal.connector.output;

import java.util.Optional;

/**
 * The response in the exception of a schema registry's client. The clients belong to other plugins, so their getters are called by name.
 *
 * @param status the HTTP status, or 0 if there was no response
 * @param error Apicurio's error name or Confluent's error code; empty if there is none
 */
record RegistryAnswer(int status, String error) {

    static Optional<RegistryAnswer> in(Throwable exception) {
        String type = exception.getClass().getName();
        if (!type.startsWith("io.apicurio.")
                && !type.startsWith("io.confluent.")
                && !type.startsWith("com.microsoft.kiota.")) {
            return Optional.empty();
        }
        Optional<Object> body = get(exception, "getError");
        Optional<Object> status = body.isPresent()
                ? get(body.get(), "getErrorCode").or(() -> Optional.of(0))
                : get(exception, "getResponseStatusCode").or(() -> get(exception, "getStatus"));
        String error = get(body.orElse(exception), "getName")
                .or(() -> get(exception, "getErrorCode"))
                .map(Object::toString)
                .filter(name -> name.matches("\\w{1,64}"))
                .orElse("");
        return status.filter(Integer.class::isInstance).map(code -> new RegistryAnswer((Integer) code, error));
    }

    boolean isOutage() {
        // Status 0 means no response, and Apicurio's error is then the name of the client's exception. TLS, parsing and
        // URL errors are not outages.
        return (status == 0 && !error.matches("(SSL|Json|URI|Mismatched|Unrecognized).*"))
                || status == 408
                || status == 429
                || status >= 500;
    }

    boolean isTlsError() {
        return status == 0 && error.startsWith("SSL");
    }

    /**
     * Whether the registry rejected the schema. The HTTP status alone would also match an exhausted quota or a read-only
     * registry.
     */
    boolean refusesSchema() {
        return error.matches(
                        "(RuleViolation|Unprocessable(Schema|Entity)|InvalidArtifact(Id|State))Exception|409|40901|42201")
                || status == 413;
    }

    /** Whether the registry lacks the schema. The HTTP status alone would also match a wrong URL. */
    boolean lacksSchema() {
        return error.matches("(Artifact|Version|Content)NotFoundException|4040[123]");
    }

    @Override
    public String toString() {
        return ((status == 0 ? "no response " : "HTTP " + status + " ") + error).strip();
    }

    private static Optional<Object> get(Object owner, String getter) {
        try {
            return Optional.ofNullable(owner.getClass().getMethod(getter).invoke(owner));
        } catch (ReflectiveOperationException otherClient) {
            return Optional.empty();
        }
    }
}
