package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;

/** Gives a test class a {@link RelayStack} of its own. */
abstract class OnRelayStack {

    static RelayStack stack;
    static OutboxTable outbox;
    static Topics topics;

    @BeforeAll
    static void startStack(@TempDir Path folder) throws IOException, SQLException {
        stack = RelayStack.start(folder);
        outbox = stack.outbox();
        topics = new Topics(stack.parts().bootstrapServers());
    }

    @AfterAll
    static void stopStack() {
        if (stack != null) {
            topics.close();
            stack.close();
            stack = null;
        }
    }
}
