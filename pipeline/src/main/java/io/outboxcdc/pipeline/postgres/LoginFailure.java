package io.outboxcdc.pipeline.postgres;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.service.ConnectionFailure;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Why a login to PostgreSQL failed, for every program. The SQLSTATE or the exception's type decides. The server's or the driver's text
 * decides only where there is neither: Connect passes on text alone, and the driver and PgBouncer use class 08 for any cause.
 */
public enum LoginFailure {
    PASSWORD(
            "28P01",
            "authentication failed|no password was provided",
            "Correct the user and password.",
            "Correct database.user and database.password, or the password file or variable that they refer to;"
                    + " see docs/how-to/tls-and-kubernetes.md#rotate-passwords."),
    FORBIDDEN(
            "28000",
            "is not permitted to log in|pg_hba.conf|role .* does not exist",
            "Check the user's name, its LOGIN attribute and pg_hba.conf.",
            "Let the connector's role log in: check database.user, its LOGIN attribute and pg_hba.conf."),
    NO_CONNECTION(
            "53300",
            "too many (clients|connections)|remaining connection slots",
            "Close idle sessions, or raise max_connections or the CONNECTION LIMIT of the role or database."),
    NO_DATABASE(
            "3D000",
            "database .* does not exist",
            "Correct the database's name in the URL.",
            "Correct database.dbname."),
    STARTING("57P03", "the database system is", "Wait until PostgreSQL has started."),
    /** The driver sends the JVM's zone at the login, and has no setting for another. */
    TIME_ZONE(
            "22023",
            "\\bTimeZone\\b",
            "The server lacks Java's time zone. Set TZ to a name in pg_timezone_names, such as UTC.",
            "The server lacks Java's time zone. On the workers, set TZ to a name in pg_timezone_names, such as UTC."),
    NO_TLS(
            "",
            "does not support SSL",
            "Enable TLS on the server, or set sslmode to disable.",
            "Enable TLS on the server, or set database.sslmode to disable."),
    CERTIFICATE(
            "",
            "root certificate|PKIX path",
            "Set sslrootcert or PGSSLROOTCERT to the path of the server's CA certificate.",
            "Copy the server's CA certificate to each worker, and set database.sslrootcert to its path."),
    UNKNOWN_HOST("", "UnknownHost", "Correct the host in the URL.", LoginFailure.CONNECTOR_ADDRESS),
    REFUSED(
            "",
            "[Cc]onnection .*refused",
            "Start PostgreSQL, or correct the host and port in the URL.",
            LoginFailure.CONNECTOR_ADDRESS),
    TIMEOUT(
            "",
            "[Cc]onnection attempt timed out",
            "If logins are slow, raise connectTimeout in a JDBC URL, or connect_timeout in a libpq URI.",
            LoginFailure.CONNECTOR_ADDRESS);

    private static final String CONNECTOR_ADDRESS =
            "Correct database.hostname and database.port; the worker must be able to reach them.";

    private final String state;
    private final Pattern text;
    private final String forProgram;
    private final String forConnector;

    LoginFailure(String state, String text, String advice) {
        this(state, text, advice, advice);
    }

    LoginFailure(String state, String text, String forProgram, String forConnector) {
        this.state = state;
        this.text = Pattern.compile(text);
        this.forProgram = forProgram;
        this.forConnector = forConnector;
    }

    /** Its message has the remedy, so that any command that prints it also gives that. */
    private static final class ExplainedException extends SQLException {
        private static final long serialVersionUID = 1;

        private final transient Problem problem;

        ExplainedException(Problem problem, SQLException original) {
            super(problem.message(), original.getSQLState(), original);
            this.problem = problem;
        }
    }

    /** For any SQL error. It quotes the server, and has steps only if a login failed for a known cause. */
    public static Problem problem(SQLException error) {
        return error instanceof ExplainedException explained ? explained.problem : problem(error, Optional.empty());
    }

    /** The cause of the connector's failed login, as its worker quotes it. */
    public static Optional<LoginFailure> quotedIn(String error) {
        return Stream.of(values())
                .filter(cause -> cause.text.matcher(error).find())
                .findFirst();
    }

    public String connectorAdvice() {
        return forConnector;
    }

    /** Returns the error of a login itself if its cause is unknown. */
    static SQLException explain(SQLException error) {
        Optional<String> advice = of(error).map(cause -> cause.forProgram);
        return advice.isEmpty() ? error : new ExplainedException(problem(error, advice), error);
    }

    private static Optional<LoginFailure> of(SQLException error) {
        String state = String.valueOf(error.getSQLState());
        Optional<LoginFailure> quoted = quotedIn(String.valueOf(error.getMessage()));
        if (state.equals(TIME_ZONE.state)) {
            // Any invalid startup parameter has this state. Its name is the same in every language.
            return quoted.filter(TIME_ZONE::equals);
        }
        if (!state.startsWith("08")) {
            return Stream.of(values())
                    .filter(cause -> cause.state.equals(state))
                    .findFirst();
        }
        return switch (error.getCause()) {
            case UnknownHostException _ -> Optional.of(UNKNOWN_HOST);
            case SocketTimeoutException _ -> Optional.of(TIMEOUT);
            case ConnectException _ -> Optional.of(REFUSED);
            case null, default -> quoted;
        };
    }

    private static Problem problem(SQLException error, Optional<String> advice) {
        String cause = ConnectionFailure.why(error).lines().findFirst().orElse("");
        return Problem.error("DATABASE", "server", cause, advice);
    }
}
