package io.outboxcdc.admin.connect;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes secrets and row data from stack traces. An exception about a record may quote it, so messages are shown only
 * for exception types that concern connections, positions and settings, and for a converter that could not start.
 */
final class TraceRedaction {

    private static final String CAUSE = "Caused by: ";
    private static final String ROUTER_OPTIONS =
            "org.apache.kafka.common.config.ConfigException: OutboxRouter cannot start";
    private static final int LONGEST = 640;

    /** Matches Debezium's long dump of its offset, which precedes the actual error. */
    private static final Pattern POSITION = Pattern.compile("PostgresOffsetContext \\[.*]");

    private static final List<String> SAFE_TYPES = List.of(
            "org.postgresql.util.PSQLException",
            "io.debezium.DebeziumException",
            "io.debezium.jdbc.JdbcConnectionException",
            "io.outboxcdc.",
            "org.apache.kafka.common.errors.",
            "org.apache.kafka.common.config.ConfigException",
            "java.net.",
            "java.io.",
            "java.util.concurrent.",
            "java.lang.OutOfMemoryError",
            "org.apache.kafka.connect.errors.ConnectException: Not authorized to ",
            "org.apache.kafka.connect.errors.ConnectException: Publication ",
            "org.apache.kafka.connect.errors.ConnectException: LSN flush ");

    /** Matches the router's errors about an invalid row or table. They name the row and the column, but quote no value. */
    private static final Pattern ROUTER_ERROR = Pattern.compile(
            "org\\.apache\\.kafka\\.connect\\.errors\\.DataException: ([A-Z_]+: row|Table \\S+ cannot be read as an outbox:) .*");

    /** The task's own refusals: a code, the cause and the repair, and never row data. */
    private static final Pattern CODED = Pattern.compile(
            "^(?:Caused by: )?(?:org\\.apache\\.kafka\\.connect\\.errors\\.ConnectException|io\\.outboxcdc\\.[\\w.$]+):"
                    + " (\\[?[A-Z]+_[A-Z_]+\\b.*)",
            Pattern.MULTILINE);

    /** The worker configures its converters before the task starts, so such an exception cannot quote a record. */
    private static final Pattern CONVERTER_START = Pattern.compile(
            "^\\s+at \\S*org\\.apache\\.kafka\\.connect\\.runtime\\.isolation\\.Plugins\\.new(Header)?Converter\\(",
            Pattern.MULTILINE);

    /** As in {@code https://user:password@registry}. */
    private static final Pattern LOGIN_IN_URL = Pattern.compile("(://[^/@\\s:]+:)\\S+@");

    /** As in {@code jdbc:postgresql://db/shop?password=...}. */
    private static final Pattern SECRET_IN_URL = Pattern.compile(
            "([\\w.]*(?:password|secret|token|credential)[\\w.]*)\\s*=\\s*[^\\s&;,]+", Pattern.CASE_INSENSITIVE);

    /** Kafka quotes the value of a setting that it rejects. */
    private static final Pattern SECRET_SETTING = Pattern.compile(
            "Invalid value .* for(?= configuration \\S*(?:password|secret|token|credential|jaas|user\\.info))",
            Pattern.CASE_INSENSITIVE);

    private TraceRedaction() {}

    /** The exceptions of a trace, outermost first. */
    static List<String> causes(String trace) {
        boolean beforeRecords = CONVERTER_START.matcher(trace).find();
        return Stream.concat(
                        trace.strip().lines().limit(1),
                        trace.lines()
                                .filter(line -> line.startsWith(CAUSE))
                                .map(line -> line.substring(CAUSE.length())))
                .map(line -> coded(line).orElseGet(() -> shown(line.strip(), beforeRecords))
                        + (line.startsWith(ROUTER_OPTIONS) ? wrongOptions(trace) : ""))
                .toList();
    }

    /** The whole message of the outermost exception that starts with a code. */
    static Optional<String> coded(String trace) {
        return CODED.matcher(trace).results().findFirst().map(found -> withoutSecrets(found.group(1)));
    }

    /**
     * The invalid options, which the router lists below its message. Further lines of other exceptions may quote a row, and are
     * dropped.
     */
    private static String wrongOptions(String trace) {
        return trace.lines()
                .dropWhile(line -> !line.contains(ROUTER_OPTIONS))
                .skip(1)
                .takeWhile(line -> line.startsWith("- "))
                .map(line -> " " + withoutSecrets(line))
                .collect(Collectors.joining());
    }

    static String withoutSecrets(String text) {
        String inUrls = SECRET_IN_URL
                .matcher(LOGIN_IN_URL.matcher(text).replaceAll("$1***@"))
                .replaceAll("$1=***");
        return SECRET_SETTING.matcher(inUrls).replaceAll("Invalid value *** for");
    }

    private static String shown(String cause, boolean beforeRecords) {
        int colon = cause.indexOf(": ");
        String type = colon < 0 ? cause : cause.substring(0, colon);
        if (!beforeRecords
                && SAFE_TYPES.stream().noneMatch(cause::startsWith)
                && !ROUTER_ERROR.matcher(cause).matches()) {
            return type;
        }
        String message = POSITION.matcher(cause.substring(type.length())).replaceAll("its position");
        String simple = withoutSecrets(type.substring(type.lastIndexOf('.') + 1) + message);
        if (simple.length() <= LONGEST) {
            return simple;
        }
        // Keep the end too, because it often states the cause.
        return simple.substring(0, LONGEST / 2) + " ... " + simple.substring(simple.length() - LONGEST / 2);
    }
}
