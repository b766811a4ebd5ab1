package io.outboxcdc.pipeline.postgres;

import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.internal.Poolers;
import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The session of a periodic job, which is kept between rounds while a new login would reach the same server. A failed round ends
 * it, so that no lock or setting remains. Not thread-safe.
 */
public final class KeptSession implements AutoCloseable {

    /** A proxy can send new logins to another server, and leave existing sessions where they are. */
    private static final Duration LIFETIME = Duration.ofHours(1);

    private static final int CHECK_SECONDS = 3;

    /** After a failover, a standby's address may lead to the new primary. A role with a limit may need the connection for other work. */
    private static final String MAY_STAY =
            "SELECT NOT pg_is_in_recovery() AND rolconnlimit < 0 FROM pg_roles WHERE rolname = session_user";

    /** A round's work. It must leave no transaction or lock behind when it returns. */
    @FunctionalInterface
    public interface Work {
        void run(Connection connection) throws SQLException, InterruptedException;
    }

    private final Supplier<Set<InetAddress>> resolver;
    private final Poolers.Connector login;
    private @Nullable Connection session;
    private Set<InetAddress> addresses = Set.of();
    private long loginNanos;
    private boolean mayStay;

    public KeptSession(PostgresUrl url, Poolers.Connector login) {
        this(() -> resolve(url), login);
    }

    KeptSession(Supplier<Set<InetAddress>> resolver, Poolers.Connector login) {
        this.resolver = resolver;
        this.login = login;
    }

    public void use(Work work) throws SQLException, InterruptedException {
        boolean keep = false;
        try {
            work.run(open());
            keep = mayStay;
        } finally {
            if (!keep) {
                close();
            }
        }
    }

    @Override
    public void close() {
        try (Connection _ = session) {
            session = null;
        } catch (SQLException e) {
            // The server cleans up after a broken session.
        }
    }

    private Connection open() throws SQLException {
        Set<InetAddress> resolved = resolver.get();
        if (session != null
                && resolved.equals(addresses)
                && System.nanoTime() - loginNanos < LIFETIME.toNanos()
                && session.isValid(CHECK_SECONDS)) {
            return session;
        }
        close();
        Connection opened = login.connect();
        session = opened;
        addresses = resolved;
        loginNanos = System.nanoTime();
        // A pooler keeps the server's session itself, and in session mode could not lend it to others.
        mayStay = !Poolers.adapt(opened) && Sql.isTrue(opened, MAY_STAY);
        return opened;
    }

    private static Set<InetAddress> resolve(PostgresUrl url) {
        Set<InetAddress> resolved = new HashSet<>();
        for (String server : url.servers()) {
            try {
                resolved.addAll(List.of(InetAddress.getAllByName(server.substring(0, server.lastIndexOf(':')))));
            } catch (UnknownHostException e) {
                // The login reports it.
            }
        }
        return resolved;
    }
}
