package io.outboxcdc.pipeline.deadletter;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;

/**
 * Removes the dead letters of other databases that share the topic. A major upgrade, a restored dump or a rename changes a database's
 * own origin too. Its earlier letters are recognized by their kept rows, or by a setting if they have none.
 */
record ForeignLetters(Connection connection, List<TableName> outboxes) {

    private static final String FORMER =
            "SELECT trim(unnest(string_to_array(current_setting('outbox.former_databases', true), ',')))";

    /** Returns the letters of this database in their order, and reports the origin of each other one. */
    List<DeadLetter> without(List<DeadLetter> letters, Consumer<String> skipped) throws SQLException {
        if (letters.stream().allMatch(letter -> letter.origin().isEmpty())) {
            return letters;
        }
        Optional<String> current =
                LetterOrigin.of(Sql.text(connection, "SELECT current_database()"), LetterOrigin.serverOf(connection));
        if (current.isEmpty()) {
            return letters;
        }
        Set<String> origins = new HashSet<>(Sql.texts(connection, FORMER));
        origins.add(current.get());
        Set<String> kept = kept(letters.stream()
                .filter(letter -> !origins.contains(letter.origin().orElse(current.get())))
                .map(DeadLetter::id)
                .filter(id -> id.indexOf(0) < 0)
                .toArray(String[]::new));
        List<DeadLetter> own = new ArrayList<>();
        for (DeadLetter letter : letters) {
            String origin = letter.origin().orElse(current.get());
            if (origins.contains(origin) || kept.contains(letter.id())) {
                own.add(letter);
            } else {
                skipped.accept(letter.table().orElse("logical messages") + " in " + origin);
            }
        }
        return own;
    }

    private Set<String> kept(String[] ids) throws SQLException {
        Set<String> kept = new HashSet<>();
        for (TableName outbox : outboxes) {
            if (ids.length > 0
                    && OutboxStore.probe(connection, outbox, KEPT_ROW).isReadable()) {
                String query = "SELECT event_id FROM " + KEPT_ROW.sql(connection, outbox)
                        + " WHERE event_id = ANY (?::text[])";
                kept.addAll(Sql.texts(connection, query, (Object) ids));
            }
        }
        return kept;
    }
}
