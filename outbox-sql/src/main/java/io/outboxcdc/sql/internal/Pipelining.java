package io.outboxcdc.sql.internal;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Tells whether several statements with parameters can be sent as one. It uses reflection, because the application supplies the driver. */
public final class Pipelining {
    private static final Optional<Method> PREPARE_THRESHOLD = prepareThreshold();

    private Pipelining() {}

    /** With {@code prepareThreshold=-1}, the driver mixes up their result formats, and the server refuses them. */
    public static boolean isSupported(Connection connection) throws SQLException {
        Method getter = PREPARE_THRESHOLD.orElse(null);
        if (getter == null || !connection.isWrapperFor(getter.getDeclaringClass())) {
            return true;
        }
        try {
            return (int) getter.invoke(connection.unwrap(getter.getDeclaringClass())) >= 0;
        } catch (ReflectiveOperationException e) {
            throw new SQLException("Cannot read the driver's prepareThreshold.", e);
        }
    }

    private static Optional<Method> prepareThreshold() {
        try {
            return Optional.of(Class.forName("org.postgresql.PGConnection").getMethod("getPrepareThreshold"));
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }
}
