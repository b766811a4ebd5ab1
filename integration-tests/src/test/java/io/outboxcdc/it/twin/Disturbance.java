package io.outboxcdc.it.twin;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.StackProcess;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.twin.ReadmePipeline.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What stock Debezium survives. Each disturbance writes its own events, meets both twins, and has ended when it returns. */
enum Disturbance {
    NETWORK_PAUSES {
        @Override
        void apply(Twins twins) throws Exception {
            int reader = twins.pipeline.readerPort(NAME);
            List<Interruptions> all = new ArrayList<>();
            for (String slot : Twins.BOTH) {
                Interruptions pauses = Interruptions.seeded(2, 100_000, Interruptions.pause(Duration.ofSeconds(5)));
                twins.pipeline.interrupt(slot, pauses);
                all.add(pauses);
            }
            twins.events.writeInOneTransaction(3_000);
            await().atMost(SOON)
                    .failFast("a pause ended our stream", () -> twins.pipeline.readerPort(NAME) != reader)
                    .until(() -> all.stream().allMatch(Interruptions::haveAllBegun));
        }
    },
    SLOW_NETWORK {
        @Override
        void apply(Twins twins) throws Exception {
            twins.stack.proxy().setRoundTrip(Duration.ofSeconds(1));
            writeFor(twins, 10);
            twins.stack.proxy().setRoundTrip(Duration.ZERO);
        }
    },
    REFUSED_LOGINS {
        @Override
        void apply(Twins twins) throws Exception {
            twins.database.execute("ALTER ROLE outbox_cdc NOLOGIN");
            twins.database.execute(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'outbox_cdc'");
            writeFor(twins, 30);
            twins.database.execute("ALTER ROLE outbox_cdc LOGIN");
        }
    },
    DATABASE_RESTART {
        @Override
        void apply(Twins twins) throws Exception {
            twins.events.write(1_000);
            StackProcess postgres = twins.stack.postgresProcess().orElseThrow();
            postgres.stop();
            postgres.start();
            twins.events.write(1_000);
        }
    },
    BROKER_RESTART {
        @Override
        void apply(Twins twins) throws Exception {
            twins.stack.kafkaProcess().stop();
            twins.events.write(1_000);
            twins.stack.kafkaProcess().start();
        }
    },
    BRIEF_PAUSE {
        @Override
        void apply(Twins twins) throws Exception {
            Twins.BOTH.forEach(twins.stack.connect()::pause);
            writeFor(twins, 2);
            // More than Debezium's queue holds.
            twins.events.writeInOneTransaction(12_000);
            writeFor(twins, 10);
            Twins.BOTH.forEach(twins.stack.connect()::resume);
        }
    },
    THROTTLED_LARGE_TRANSACTION {
        @Override
        void apply(Twins twins) throws Exception {
            setQuota(twins, 150_000.0);
            // More than the queue and the producer's buffer hold.
            twins.events.writeInOneTransaction(60_000);
            writeFor(twins, 60);
            setQuota(twins, null);
        }
    },
    OPEN_TRANSACTION {
        @Override
        void apply(Twins twins) throws Exception {
            try (Connection open = twins.database.connect()) {
                open.setAutoCommit(false);
                Sql.execute(open, "INSERT INTO business SELECT repeat('x', 1000) FROM generate_series(1, 5000)");
                writeFor(twins, 3);
                twins.awaitDelivery();
                open.commit();
            }
        }
    },
    IDLE_AFTER_A_LOAD {
        @Override
        void apply(Twins twins) throws Exception {
            Twins.BOTH.forEach(twins.stack.connect()::pause);
            loadAndGoIdle(twins.database);
            Twins.BOTH.forEach(twins.stack.connect()::resume);
            // An absolute limit, because whatever frees one slot's WAL also helps the other.
            await().atMost(SOON).until(() -> twins.retainedBytes(NAME) <= Twins.SEGMENT_BYTES);
        }
    },
    /** The installed slot is being read, but a further connector would skip the rows, so it needs its slot first. */
    SECOND_CONNECTOR {
        @Override
        void apply(Twins twins) throws Exception {
            twins.events.write(100);
            addConnector(twins, "second");
            String error = FailedTask.awaitCause(twins.stack.connect(), "second");
            assertThat(error).startsWith("SLOT_MISSING");

            twins.database.execute(error.substring(error.indexOf("SELECT")));
            twins.stack.connect().restart("second", false);
            await().atMost(SOON)
                    .until(() -> ConnectCalls.offsets(twins.stack.connect(), "second")
                            .isPresent());
            twins.pipeline.topics.await("second.marker", twins.pipeline.awaitDelivery(), SOON);
            removeConnector(twins, "second");
        }
    },
    /** Without a reader, the installed slot makes a further connector of the outbox create its own first, as its error says. */
    SECOND_CONNECTOR_BESIDE_AN_IDLE_SLOT {
        @Override
        void apply(Twins twins) throws Exception {
            Twins.BOTH.forEach(twins::stop);
            twins.events.write(100);
            addConnector(twins, "third");
            String error = FailedTask.awaitCause(twins.stack.connect(), "third");
            assertThat(error).contains("slot " + NAME);

            twins.database.execute(error.substring(error.indexOf("SELECT")));
            twins.stack.connect().restart("third", false);
            Twins.BOTH.forEach(twins.stack.connect()::resume);

            twins.pipeline.topics.await("third.marker", twins.pipeline.awaitDelivery(), SOON);
            removeConnector(twins, "third");
        }
    },
    /** The installed slot has no reader, but this connector is for another table. */
    OWN_TABLE_BESIDE_AN_IDLE_SLOT {
        @Override
        void apply(Twins twins) throws Exception {
            Twins.BOTH.forEach(twins::stop);
            twins.events.write(100);
            twins.database.execute("CREATE TABLE own (LIKE outbox); CREATE PUBLICATION own FOR TABLE own");
            Map<String, String> settings = twins.pipeline.settings();
            List.of("slot.name", "topic.prefix", "publication.name").forEach(name -> settings.put(name, "own"));
            settings.put("table.include.list", "public.own");
            twins.stack.connect().put("own", ConnectorVariant.json(settings));

            await().atMost(SOON)
                    .until(() ->
                            ConnectCalls.offsets(twins.stack.connect(), "own").isPresent());
            Twins.BOTH.forEach(twins.stack.connect()::resume);
            removeConnector(twins, "own");
        }
    },
    /** No connector can deliver the events between two slots from the later one, so only ours is tried. */
    LATER_SLOT_AFTER_EVENTS {
        @Override
        void apply(Twins twins) throws Exception {
            twins.stop(NAME);
            twins.events.write(100);
            twins.database.execute("SELECT pg_create_logical_replication_slot('later', 'pgoutput')");

            twins.reconfigure(name -> name.equals(NAME) ? Map.of("slot.name", "later") : Map.of());

            assertThat(FailedTask.awaitCause(twins.stack.connect(), NAME)).contains("slot.name to " + NAME);
            twins.reconfigure(name -> Map.of());
            twins.database.execute("SELECT pg_drop_replication_slot('later')");
        }
    },
    /** Only our connector gets the later slot, because stock Debezium 3.2 can miss the first event in one. */
    LATER_SLOT_ON_A_QUIET_OUTBOX {
        @Override
        void apply(Twins twins) throws Exception {
            twins.database.awaitConfirmed(SOON);
            twins.stop(NAME);
            twins.database.execute("INSERT INTO business VALUES ('')");
            twins.database.execute("SELECT pg_create_logical_replication_slot('quiet', 'pgoutput')");

            twins.reconfigure(name -> name.equals(NAME) ? Map.of("slot.name", "quiet") : Map.of());

            twins.pipeline.awaitDelivery();
            twins.reconfigure(name -> Map.of());
            await().atMost(SOON).until(() -> !twins.database.slotIsRead("quiet"));
            twins.database.execute("SELECT pg_drop_replication_slot('quiet')");
        }
    },
    /** Neither the filters nor the publication are the installed ones, but they capture the outbox. */
    OTHER_FILTERS_AND_PUBLICATION {
        @Override
        void apply(Twins twins) throws Exception {
            twins.events.write(100);
            twins.reconfigure(name -> Map.of(
                    "table.include.list", "PUBLIC\\.out.*x",
                    "schema.exclude.list", "other",
                    "publication.name", Twins.STOCK));
            twins.events.write(100);
            twins.awaitDelivery();
            twins.reconfigure(name -> Map.of());
        }
    },
    /** Each start finds an offset of another slot. No sequenced event is written on the copies, because the way back would repeat it. */
    OTHER_SLOT_AND_BACK {
        @Override
        void apply(Twins twins) throws Exception {
            twins.database.awaitConfirmed(SOON);
            for (String slot : Twins.BOTH) {
                twins.stop(slot);
                twins.database.execute("SELECT pg_copy_logical_replication_slot('%s', '%1$s_copy')".formatted(slot));
            }
            twins.reconfigure(name -> Map.of("slot.name", name + "_copy"));
            twins.pipeline.topics.await("stock.event.marker", twins.pipeline.awaitDelivery(), SOON);
            twins.reconfigure(name -> Map.of());
            twins.events.write(100);
            for (String slot : Twins.BOTH) {
                await().atMost(SOON).until(() -> !twins.database.slotIsRead(slot + "_copy"));
                twins.database.execute("SELECT pg_drop_replication_slot('" + slot + "_copy')");
            }
        }
    },
    MANY_PARTITIONS {
        @Override
        void apply(Twins twins) throws Exception {
            TestKafka.of(twins.stack)
                    .createTopics(List.of(new NewTopic("outbox.event.wide", WIDE_PARTITIONS, (short) 1)));
            twins.database.execute(
                    "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'wide', n, '1' FROM generate_series(1, 2000) n");
            await().atMost(SOON)
                    .until(() -> Set.copyOf(twins.pipeline.topics.idsOf("outbox.event.wide"))
                                    .size()
                            == 2_000);
            writeToOneTopicFor(twins, 8);
            long idleSince = System.currentTimeMillis();
            writeToOneTopicFor(twins, 8);
            assertThat(twins.averageOffsetBytesSince(idleSince))
                    .as("bytes per offset beside idle partitions")
                    .isLessThan(Twins.OFFSET_BYTES);
        }

        @Override
        int writtenPartitions() {
            return super.writtenPartitions() + WIDE_PARTITIONS;
        }
    };

    private static final int WIDE_PARTITIONS = 300;

    abstract void apply(Twins twins) throws Exception;

    int writtenPartitions() {
        return Twins.PARTITIONS;
    }

    /** Writes several segments, and waits until the server has logged its running transactions for the last time. */
    static void loadAndGoIdle(OutboxTable server) throws SQLException, InterruptedException {
        for (int segment = 0; segment < 6; segment++) {
            server.execute("SELECT pg_current_xact_id(), pg_switch_wal()");
            server.execute("CHECKPOINT");
        }
        // PostgreSQL logs them every 15 s, and its background writer can sleep for 10 s.
        Thread.sleep(26_000);
    }

    /** A further connector of the outbox, whose slot and topics have its name. */
    private static void addConnector(Twins twins, String name) {
        Map<String, String> settings = twins.pipeline.settings();
        settings.put("slot.name", name);
        settings.put("topic.prefix", name);
        settings.put("transforms.outbox.route.topic.replacement", name + ".${routedByValue}");
        twins.stack.connect().put(name, ConnectorVariant.json(settings));
    }

    private static void removeConnector(Twins twins, String name) throws SQLException {
        twins.stop(name);
        twins.stack.connect().delete(name);
        twins.database.execute("SELECT pg_drop_replication_slot('" + name + "')");
    }

    private static void writeFor(Twins twins, int seconds) throws SQLException, InterruptedException {
        for (int second = 0; second < seconds; second++) {
            twins.events.write(20);
            Thread.sleep(1_000);
        }
    }

    private static void writeToOneTopicFor(Twins twins, int seconds) throws SQLException, InterruptedException {
        for (int second = 0; second < seconds; second++) {
            twins.pipeline.awaitDelivery();
            Thread.sleep(1_000);
        }
    }

    private static void setQuota(Twins twins, @Nullable Double bytesPerSecond) throws Exception {
        for (String connector : Twins.BOTH) {
            TestKafka.of(twins.stack).throttle(connector, bytesPerSecond);
        }
    }
}
