package io.outboxcdc.it.faults;

import io.outboxcdc.it.sql.fixture.TestServer;

import java.sql.SQLException;
import java.time.Duration;

import static org.awaitility.Awaitility.await;

/** What can happen to a server and its slots while the connectors are stopped. */
enum ServerState {
    INTACT(Disk.CURRENT, Slots.KEPT, ""),
    SWITCHED_OVER(Disk.CURRENT_PROMOTED, Slots.KEPT, ""),
    FAILED_OVER(Disk.OLDER_PROMOTED, Slots.KEPT, ""),
    RESTORED(Disk.OLDER, Slots.KEPT, ""),
    RESTORED_AND_STILL_BEFORE_THE_OFFSET(Disk.OLDER, Slots.KEPT, ""),
    OFFSET_DELETED(Disk.CURRENT, Slots.KEPT, ""),
    ADVANCED(Disk.CURRENT, Slots.ADVANCED, "OFFSET_GAP"),
    ADVANCED_AND_OFFSET_DELETED(Disk.CURRENT, Slots.ADVANCED, "OFFSET_GAP"),
    RECREATED(Disk.CURRENT, Slots.RECREATED, "OFFSET_GAP"),
    FAILED_OVER_TO_A_NEW_SLOT(Disk.OLDER_PROMOTED, Slots.RECREATED, "OFFSET_GAP"),
    RESTORED_WITH_A_NEW_SLOT(Disk.OLDER, Slots.RECREATED, "OFFSET_GAP"),
    SWITCHED_OVER_WITHOUT_SLOT(Disk.CURRENT_PROMOTED, Slots.DROPPED, "SLOT_MISSING"),
    DROPPED_AND_OFFSET_DELETED(Disk.CURRENT, Slots.DROPPED, "SLOT_MISSING"),
    INVALIDATED(Disk.CURRENT, Slots.INVALIDATED, "SLOT_LOST");

    enum Disk {
        CURRENT,
        CURRENT_PROMOTED,
        OLDER,
        OLDER_PROMOTED;

        boolean isOlder() {
            return this == OLDER || this == OLDER_PROMOTED;
        }

        boolean isPromoted() {
            return this == CURRENT_PROMOTED || this == OLDER_PROMOTED;
        }
    }

    private enum Slots {
        KEPT,
        ADVANCED,
        RECREATED,
        DROPPED,
        INVALIDATED
    }

    final Disk disk;

    /** The code that the task must fail with; empty if it must deliver. */
    final String failure;

    private final Slots slots;

    ServerState(Disk disk, Slots slots, String failure) {
        this.disk = disk;
        this.slots = slots;
        this.failure = failure;
    }

    boolean deletesOffsets() {
        return name().endsWith("OFFSET_DELETED");
    }

    void changeSlots(TestServer server) throws SQLException {
        String drop = "SELECT pg_drop_replication_slot(slot_name) FROM outbox_slot";
        switch (slots) {
            case KEPT -> {}
            case ADVANCED ->
                server.run("SELECT pg_replication_slot_advance(slot_name, pg_current_wal_lsn()) FROM outbox_slot");
            case RECREATED ->
                server.run(drop, "SELECT pg_create_logical_replication_slot(slot_name, 'pgoutput') FROM outbox_slot");
            case DROPPED -> server.run(drop);
            case INVALIDATED -> {
                server.run("ALTER SYSTEM SET max_slot_wal_keep_size = 0", "SELECT pg_reload_conf()");
                await().atMost(Duration.ofMinutes(1)).until(() -> {
                    server.run("SELECT pg_switch_wal()", "CHECKPOINT");
                    return server.one("SELECT bool_and(wal_status = 'lost') FROM pg_replication_slots")
                            .equals("t");
                });
            }
        }
    }
}
