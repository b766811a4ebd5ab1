package io.outboxcdc.client.outbox;

import java.nio.charset.Charset;
import java.sql.Connection;
import java.sql.SQLException;

/** Tells whether a database's encoding has the characters of a text. It reads what the server reported to the driver. */
final class ServerEncoding {

    private ServerEncoding() {}

    /** Of the other encodings, only the single-byte ones convert alike in Java and PostgreSQL. The rest count as ASCII. */
    static boolean canStore(Connection connection, String text) {
        if (text.chars().allMatch(c -> c < 128)) {
            return true;
        }
        String encoding = of(connection);
        if (encoding.equals("UTF8") || encoding.equals("SQL_ASCII")) {
            return true;
        }
        String charset = encoding.replace("WIN", "windows-");
        return encoding.matches("(LATIN|WIN)\\d+")
                && Charset.isSupported(charset)
                && Charset.forName(charset).newEncoder().canEncode(text);
    }

    /** Uses reflection, because the application supplies the driver. Assumes UTF8 with any other driver. */
    private static String of(Connection connection) {
        try {
            Class<?> driver = Class.forName("org.postgresql.PGConnection");
            Object encoding = driver.getMethod("getParameterStatus", String.class)
                    .invoke(connection.unwrap(driver), "server_encoding");
            return encoding instanceof String name ? name : "UTF8";
        } catch (ReflectiveOperationException | SQLException e) {
            return "UTF8";
        }
    }
}
