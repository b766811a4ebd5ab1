package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.internal.task.Jdbc;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.sql.DataSource;

/** Replaces message ids with characters that the database encoding, such as LATIN1, cannot store. */
final class StorableIds {

    /** The SQLSTATE for a character that the encoding of the database does not have. */
    static final String UNTRANSLATABLE_CHARACTER = "22P05";

    /** The escaped id, its hash and the consumer's name must fit into an index entry of 2,704 bytes. */
    private static final int MAX_CHARACTERS = 1_000;

    private StorableIds() {}

    static boolean isUntranslatable(SQLException e) {
        return UNTRANSLATABLE_CHARACTER.equals(e.getSQLState());
    }

    /**
     * Returns the messages with unstorable ids replaced. Other ids stay unchanged, because they may already be claimed.
     */
    static List<InboxMessage> in(DataSource dataSource, List<InboxMessage> messages) throws SQLException {
        List<InboxMessage> storable = new ArrayList<>(messages.size());
        try (Transaction transaction = Transaction.begin(dataSource)) {
            for (InboxMessage message : messages) {
                boolean unchanged = isAscii(message.id()) || canStore(transaction.connection(), message.id());
                storable.add(unchanged ? message : message.withId(substitute(message.id())));
            }
            transaction.commit();
        }
        return storable;
    }

    private static boolean isAscii(String id) {
        return id.chars().allMatch(c -> c < 128);
    }

    private static boolean canStore(Connection connection, String text) throws SQLException {
        Savepoint before = connection.setSavepoint();
        try {
            boolean same = Jdbc.list(connection, "SELECT ?::text", row -> row.getString(1), text)
                    .contains(text);
            connection.releaseSavepoint(before);
            return same;
        } catch (SQLException e) {
            if (!isUntranslatable(e)) {
                throw e;
            }
            connection.rollback(before);
            return false;
        }
    }

    /** The escaped id, which stays readable, plus a hash, because another message's id could equal the escaped one. */
    static String substitute(String id) {
        String escaped = EscapedText.escape(id);
        return escaped.substring(0, Math.min(MAX_CHARACTERS, escaped.length())) + " sha256:" + sha256(id);
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256.", e);
        }
    }
}
