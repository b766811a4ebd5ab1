package io.outboxcdc.it.platforms.brokers;

import java.sql.Connection;
import java.util.List;
import java.util.Map;

/** A real broker on the loopback address. A destination is {@code events} or {@code dead-letter} of the pipeline {@code billing}. */
interface TestBroker {

    record Received(Map<String, String> headers, String body) {}

    /** The value of {@code init --broker}. */
    String name();

    String url();

    void start() throws Exception;

    void kill();

    /** Applies the files of {@code init}. */
    void define() throws Exception;

    /** Returns a destination that has all later events, whatever the consumer takes. */
    String copyOfEvents() throws Exception;

    /** How many messages the destination has received, duplicates included. */
    long count(String destination) throws Exception;

    List<Received> read(String destination) throws Exception;

    /** Runs the manual's consumer until it fails or is interrupted. */
    void consume(Connection database) throws Exception;
}
