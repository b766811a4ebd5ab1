package io.outboxcdc.boot;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.DelegatingDataSource;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;

/** Keeps an observation current from the borrowing of a connection to its return, as datasource-micrometer does. */
record ObservedConnections(ObjectProvider<ObservationRegistry> registry) implements BeanPostProcessor {

    static final String NAME = "jdbc.connection";

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DataSource source ? new Source(source, registry) : bean;
    }

    private static final class Source extends DelegatingDataSource implements AutoCloseable {
        private final ObjectProvider<ObservationRegistry> registry;

        Source(DataSource target, ObjectProvider<ObservationRegistry> registry) {
            super(target);
            this.registry = registry;
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection target = super.getConnection();
            Observation observation = Observation.start(NAME, registry.getObject());
            Observation.Scope scope = observation.openScope();
            AtomicBoolean open = new AtomicBoolean(true);
            return (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("close") && open.getAndSet(false)) {
                            scope.close();
                            observation.stop();
                        }
                        try {
                            return method.invoke(target, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getTargetException();
                        }
                    });
        }

        @Override
        public void close() throws SQLException {
            unwrap(HikariDataSource.class).close();
        }
    }
}
