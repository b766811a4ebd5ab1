package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores headers as parallel arrays of names and values, because values are bytes and names can repeat. Names are
 * escaped, since the database encoding may lack some of their characters.
 */
final class StoredHeaders {

    private StoredHeaders() {}

    static Array names(Connection connection, List<InboxMessage.Header> headers) throws SQLException {
        return connection.createArrayOf(
                "text",
                headers.stream()
                        .map(header -> EscapedText.escape(header.name()))
                        .toArray());
    }

    static Array values(Connection connection, List<InboxMessage.Header> headers) throws SQLException {
        Object[] values = headers.stream().map(InboxMessage.Header::value).toArray(byte[][]::new);
        return connection.createArrayOf("bytea", values);
    }

    static List<InboxMessage.Header> read(ResultSet row) throws SQLException {
        String[] names = (String[]) row.getArray("header_names").getArray();
        byte[] @Nullable [] values =
                (byte[] @Nullable []) row.getArray("header_values").getArray();
        List<InboxMessage.Header> headers = new ArrayList<>(names.length);
        for (int i = 0; i < names.length; i++) {
            headers.add(new InboxMessage.Header(EscapedText.unescape(names[i]), values[i]));
        }
        return headers;
    }
}
