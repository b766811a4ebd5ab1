package io.outboxcdc.it.routing;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import org.postgresql.ds.PGSimpleDataSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** A writer or a consumer without tracing code of its own, for {@link TracingAgentIT}. */
public final class TracedService {

    private static final Outbox OUTBOX = Outbox.create();

    private TracedService() {}

    public static void main(String[] arguments) throws IOException {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(System.getenv("JDBC_URL"));
        if (arguments[0].equals("writer")) {
            write(database);
        } else {
            consume(database);
        }
    }

    /** Appends an event for each request, with the query as its key. */
    private static void write(DataSource database) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange;
                    Connection connection = database.getConnection()) {
                connection.setAutoCommit(false);
                OUTBOX.append(
                        connection,
                        OutboxEvent.of("order", exchange.getRequestURI().getQuery())
                                .withPayloadText("{}"));
                connection.commit();
                exchange.sendResponseHeaders(204, -1);
            } catch (SQLException e) {
                throw new IOException(e);
            }
        });
        server.start();
        System.out.println("Listening on port " + server.getAddress().getPort() + ".");
    }

    /** Answers each order with an invoice. The key "retried" succeeds only on a retry thread. */
    private static void consume(DataSource database) {
        Thread polling = Thread.currentThread();
        InboxConsumer.builder("traced", database, (connection, message) -> {
                    String key = message.keyText().orElseThrow();
                    if (key.equals("retried") && Thread.currentThread().equals(polling)) {
                        throw new IllegalStateException("first attempt");
                    }
                    OUTBOX.append(connection, OutboxEvent.of("invoice", key).withPayloadText("{}"));
                })
                .kafka("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"))
                .topics("outbox.event.order")
                .build()
                .run();
    }
}
