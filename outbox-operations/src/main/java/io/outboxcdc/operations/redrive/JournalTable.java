package io.outboxcdc.operations.redrive;

import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.replay.SideTable;

import java.sql.SQLException;

/** Creates a {@link DeadLetterJournal} on first use, since an outbox need not have been installed by our scripts. */
final class JournalTable {

    private static final String CREATE = Sql.script("runtime/dead_letter_journal.sql");

    private JournalTable() {}

    static TableId ensure(LetterSource source, TableId outbox) throws SQLException {
        DeadLetterJournal journal = DeadLetterJournal.of(source.connection(), outbox);
        TableId table = journal.table();
        if (!journal.exists()) {
            SideTable.create(source.connection(), CREATE.replace(":journal", table.sql()), table, outbox);
            if (source.outbox().routed(source.connection()).contains(table)) {
                throw new OperationException(
                        "Resolved letters are recorded in " + table
                                + ", which the connector would route as an outbox. Narrow its table.include.list. Nothing was changed.");
            }
        }
        return table;
    }
}
