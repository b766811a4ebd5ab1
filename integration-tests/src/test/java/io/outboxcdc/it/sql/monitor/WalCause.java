package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.sql.monitor.WalIncident.Client;
import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.sql.SQLException;
import java.util.Optional;

import static io.outboxcdc.it.sql.monitor.WalIncident.SLOT;

/** The rows of the runbook's table "Why WAL piles up". */
@SuppressWarnings("ImmutableEnumChecker") // the steps have no state
enum WalCause {
    ABANDONED_SLOT("no client is connected", WalIncident::createSlot),
    STANDBY_GONE("Start the standby", WalCause::createPhysicalSlot),
    LEFT_ON_STANDBY("a switchover may have left this slot", incident -> {
        incident.watchStandby();
        createPhysicalSlot(incident);
    }),
    NEVER_CONFIRMS("has confirmed none", incident -> read(incident, Client.NEVER_CONFIRMS)),
    NEVER_READS("cannot keep up", incident -> read(incident, Client.NEVER_READS)),
    FAILING_SUBSCRIPTION("reconnects without progress", WalIncident::subscribeWithConflict),
    ONLY_PEEKS("reconnects without progress", incident -> {
        incident.createSlot();
        incident.primary.run("INSERT INTO events VALUES (0)");
        incident.repeat(() -> incident.primary.one("SELECT count(*) FROM pg_logical_slot_peek_binary_changes('" + SLOT
                + "', NULL, 1, 'proto_version', '1', 'publication_names', 'events')"));
    }),
    TEMPORARY_SLOT(
            "it is temporary",
            incident -> incident.session("SELECT pg_create_physical_replication_slot('" + SLOT + "', true, true)")),
    OPEN_TRANSACTION("the transaction of pid", incident -> {
        read(incident, Client.CONFIRMS);
        incident.session("BEGIN; INSERT INTO events VALUES (0)");
    }),
    PREPARED_TRANSACTION("prepared transaction", incident -> {
        read(incident, Client.CONFIRMS);
        // Its name must not pass for a statement.
        incident.primary.run("BEGIN", "INSERT INTO events VALUES (0)", "PREPARE TRANSACTION 'o''hara\nSELECT 1/0;\n'");
    }),
    WAITS_FOR_STANDBY(
            "synchronized_standby_slots",
            incident -> {
                incident.primary.run(
                        "SELECT pg_create_physical_replication_slot('gone')",
                        "SELECT pg_create_logical_replication_slot('" + SLOT + "', 'pgoutput', failover => true)");
                incident.set("synchronized_standby_slots", "gone");
                incident.connect(SLOT, Client.CONFIRMS);
            },
            incident -> incident.set("synchronized_standby_slots", "")),
    ARCHIVER_FAILS(
            "archive_command, which fails",
            incident -> incident.set("archive_command", "false"),
            WalCause::repairArchiver),
    ARCHIVER_HANGS(
            "hangs or is too slow",
            incident -> {
                incident.own(() -> repairArchiver(incident));
                incident.set("archive_command", "until test -e repaired; do sleep 1; done");
            },
            WalCause::repairArchiver),
    ARCHIVER_UNSET(
            "archive_command is empty", incident -> incident.set("archive_command", ""), WalCause::repairArchiver),
    REPLAY_PAUSED("replay is paused", incident -> {
        incident.watchStandby();
        incident.watched.run("SELECT pg_wal_replay_pause()");
    }),
    CHECKPOINTER_HANGS(
            "Checkpoints do not finish",
            incident -> {
                incident.own(() -> incident.signalCheckpointer("CONT"));
                incident.signalCheckpointer("STOP");
            },
            incident -> incident.signalCheckpointer("CONT"));

    interface Step {
        void on(WalIncident incident) throws Exception;
    }

    final String named;
    final Step begin;

    /** Empty if the alert prints the statements. */
    final Optional<Step> manualRemedy;

    WalCause(String named, Step begin) {
        this(named, begin, null);
    }

    WalCause(String named, Step begin, @Nullable Step manualRemedy) {
        this.named = named;
        this.begin = begin;
        this.manualRemedy = Optional.ofNullable(manualRemedy);
    }

    String alert() {
        return switch (this) {
            case ARCHIVER_FAILS, ARCHIVER_HANGS, ARCHIVER_UNSET, REPLAY_PAUSED, CHECKPOINTER_HANGS ->
                "OutboxWalHeldMuch";
            default -> "OutboxRetainedMuch";
        };
    }

    private static void read(WalIncident incident, Client client) throws SQLException {
        incident.createSlot();
        incident.connect(SLOT, client);
    }

    private static void createPhysicalSlot(WalIncident incident) throws SQLException {
        incident.watched.run("SELECT pg_create_physical_replication_slot('" + SLOT + "', true)");
    }

    private static void repairArchiver(WalIncident incident) throws Exception {
        Files.writeString(incident.primary.data().resolve("repaired"), "");
        incident.set("archive_command", "true");
        incident.primary.run("SELECT pg_current_xact_id()", "SELECT pg_switch_wal()");
    }
}
