package io.outboxcdc.health.sample;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverPropertyInfo;
import java.util.Properties;
import java.util.logging.Logger;

/** A database whose reading fails in a way that nobody has thought of. */
final class FailingDriver implements Driver {

    static final String URL = "jdbc:failing:";

    @Override
    public @Nullable Connection connect(String url, Properties info) {
        if (acceptsURL(url)) {
            throw new IllegalArgumentException("duplicate element: outbox");
        }
        return null;
    }

    @Override
    public boolean acceptsURL(String url) {
        return url.equals(URL);
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) {
        return new DriverPropertyInfo[0];
    }

    @Override
    public int getMajorVersion() {
        return 1;
    }

    @Override
    public int getMinorVersion() {
        return 0;
    }

    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() {
        return Logger.getGlobal();
    }
}
