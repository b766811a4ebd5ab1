package io.outboxcdc.cli.init;

import java.util.Locale;

/** The values of the router's option {@code broker}. */
enum Broker {
    KAFKA,
    RABBITMQ,
    NATS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
