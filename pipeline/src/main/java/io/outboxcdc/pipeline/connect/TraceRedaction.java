package io.outboxcdc.pipeline.connect;

import io.outboxcdc.sql.internal.task.TaskReason;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Removes secrets and row data from stack traces. An exception about a record may quote it, so messages are shown only
 * for exception types that concern connections, positions and settings, and for a converter that could not start.
 */
final class TraceRedaction {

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

    /** The task's own refusals: a code, the cause and the repair, and never row data. */
    private static final Pattern CODED = Pattern.compile(
            "(?:org\\.apache\\.kafka\\.connect\\.errors\\.ConnectException|io\\.outboxcdc\\.[\\w.$]+): (\\[?[A-Z]+_[A-Z0-9_]+\\b.*)");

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
        return Thrown.allOf(trace).stream()
                .map(thrown -> coded(thrown).orElseGet(() -> shown(thrown, beforeRecords) + wrongOptions(thrown)))
                .toList();
    }

    /** The first line of the message, however long, if it starts with a code. */
    static Optional<String> coded(Thrown thrown) {
        Matcher coded = CODED.matcher(thrown.headline());
        return coded.matches() ? Optional.of(withoutSecrets(coded.group(1))) : Optional.empty();
    }

    /**
     * The invalid options, which the plugin lists below its message. Further lines of other exceptions may quote a row, and are
     * dropped.
     */
    private static String wrongOptions(Thrown thrown) {
        if (!thrown.isConfigException() || !thrown.isFromPlugin()) {
            return "";
        }
        return thrown.details().stream()
                .filter(line -> TaskReason.of(line).isEmpty())
                .map(line -> " " + withoutSecrets(line))
                .collect(Collectors.joining());
    }

    static String withoutSecrets(String text) {
        String inUrls = SECRET_IN_URL
                .matcher(LOGIN_IN_URL.matcher(text).replaceAll("$1***@"))
                .replaceAll("$1=***");
        return SECRET_SETTING.matcher(inUrls).replaceAll("Invalid value *** for");
    }

    private static String shown(Thrown thrown, boolean beforeRecords) {
        String cause = thrown.headline();
        String type = thrown.type();
        if (!beforeRecords && SAFE_TYPES.stream().noneMatch(cause::startsWith) && !thrown.isRouterRefusal()) {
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
