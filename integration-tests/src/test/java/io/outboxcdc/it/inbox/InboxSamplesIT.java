package io.outboxcdc.it.inbox;

import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.samples.BillingConsumer;
import io.outboxcdc.it.samples.DocumentReference;
import io.outboxcdc.it.samples.DocumentStore;
import io.outboxcdc.it.samples.InvoiceArchive;
import io.outboxcdc.it.samples.InvoiceWriter;
import io.outboxcdc.it.samples.MailListener;
import io.outboxcdc.it.samples.SpringJdbc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Random;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The consumers and the statements of the how-tos and of the page on natural idempotence. */
class InboxSamplesIT {

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init") // in the test
    InboxSamplesIT() {}

    @Test
    void theyWorkAsShown() throws Exception {
        try (InboxStack stack = InboxStack.start()) {
            stack.execute("CREATE TABLE invoice (order_number text, event_id text)");
            stack.execute("CREATE TABLE mail_to_send (order_number text CHECK (order_number <> 'bad'))");
            loop(stack);
            documents(stack, new FolderStore(folder));
            // Its context closes the pool.
            listener(stack);
            statements(stack);
        }
    }

    private static void loop(InboxStack stack) throws Exception {
        stack.createTopic("orders", 1);
        stack.send("orders", "42", "e1", "{}");
        stack.send("orders", "42", "e1", "{}");
        stack.send("orders", "43", "e2", "{}");
        stack.flush();
        try (InboxConsumer consumer = BillingConsumer.build(stack.pool(), stack.bootstrapServers(), "orders")) {
            new Thread(consumer, "billing").start();
            await().atMost(SOON)
                    .until(() -> consumer.counts().repeats() == 1
                            && consumer.counts().handled() == 2);
        }
        assertThat(stack.query("SELECT order_number || ' ' || event_id FROM invoice ORDER BY 1"))
                .containsExactly("42 e1", "43 e2");
    }

    private static void listener(InboxStack stack) throws Exception {
        try (AnnotationConfigApplicationContext context = SpringJdbc.with(stack.pool(), MailListener.class)) {
            MailListener listener = context.getBean(MailListener.class);
            listener.on("e1", "42");
            listener.on("e1", "42");
            assertThatThrownBy(() -> listener.on("e2", "bad")).isInstanceOf(RuntimeException.class);
            listener.on("e2", "43");
        }
        assertThat(stack.query("SELECT order_number FROM mail_to_send ORDER BY 1"))
                .containsExactly("42", "43");
    }

    private static void documents(InboxStack stack, FolderStore store) throws Exception {
        stack.execute("CREATE TABLE issued_invoice (number text PRIMARY KEY, document text)");
        stack.execute("CREATE TABLE archived_invoice (number text, document bytea)");
        byte[] document = new byte[3_000_000];
        new Random(1).nextBytes(document);
        InvoiceWriter writer = new InvoiceWriter(stack.pool(), store);
        writer.issue("42", document);
        assertThatThrownBy(() -> writer.issue("42", new byte[] {1})).isInstanceOf(SQLException.class);
        writer.issue("43", new byte[] {2});

        try (InboxConsumer consumer = InvoiceArchive.build(stack.pool(), stack.bootstrapServers(), store)) {
            new Thread(consumer, "archive").start();
            await().atMost(SOON).until(() -> consumer.counts().handled() == 2);
        }
        assertThat(stack.query(
                        "SELECT number || ' ' || encode(sha256(document), 'hex') FROM archived_invoice ORDER BY 1"))
                .containsExactly("42 " + hash(document), "43 " + hash(new byte[] {2}));
    }

    private static String hash(byte[] document) {
        return DocumentReference.to(document).name().replaceFirst(".*/", "");
    }

    /** An object store as small installations have it: a folder that both sides see. */
    private record FolderStore(Path folder) implements DocumentStore {

        @Override
        public void put(String name, byte[] document) throws IOException {
            Path file = folder.resolve(name);
            Files.createDirectories(file.getParent());
            Files.write(file, document);
        }

        @Override
        public byte[] get(String name) throws IOException {
            return Files.readAllBytes(folder.resolve(name));
        }
    }

    private static void statements(InboxStack stack) throws Exception {
        for (String statement : DocumentedSql.of("how-to/use-the-inbox.md", "Set up")) {
            stack.execute(statement);
        }
    }
}
