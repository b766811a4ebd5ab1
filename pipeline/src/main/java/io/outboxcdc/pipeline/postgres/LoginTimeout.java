package io.outboxcdc.pipeline.postgres;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lets a URL's connection timeout cover the whole login, as in libpq. The driver applies it only to opening the socket. */
final class LoginTimeout {

    private LoginTimeout() {}

    /** {@code defaults} has the caller's timeouts. Its {@code socketTimeout} applies once the login has succeeded. */
    static Connection connect(String jdbcUrl, Properties defaults) throws SQLException {
        int usual = Integer.parseInt(defaults.getProperty("loginTimeout"));
        int seconds = parameter(jdbcUrl, "loginTimeout")
                .or(() -> parameter(jdbcUrl, "connectTimeout"))
                .orElse(usual);
        if (seconds <= usual) {
            return open(jdbcUrl, defaults);
        }
        Properties patient = new Properties();
        patient.putAll(defaults);
        patient.setProperty("loginTimeout", Integer.toString(seconds));
        patient.setProperty("socketTimeout", Integer.toString(seconds));
        patient.setProperty("sslResponseTimeout", Integer.toString(seconds * 1000));
        Connection connection = open(jdbcUrl, patient);
        int socketSeconds = parameter(jdbcUrl, "socketTimeout")
                .orElse(Integer.parseInt(defaults.getProperty("socketTimeout", "0")));
        connection.setNetworkTimeout(Runnable::run, socketSeconds * 1000);
        return connection;
    }

    private static Connection open(String jdbcUrl, Properties properties) throws SQLException {
        try {
            return DriverManager.getConnection(jdbcUrl, properties);
        } catch (SQLException e) {
            throw LoginFailure.explain(e);
        }
    }

    private static Optional<Integer> parameter(String jdbcUrl, String name) {
        Matcher value = Pattern.compile("[?&]" + name + "=(\\d{1,6})(&|$)").matcher(jdbcUrl);
        return value.find() ? Optional.of(Integer.valueOf(value.group(1))) : Optional.empty();
    }
}
