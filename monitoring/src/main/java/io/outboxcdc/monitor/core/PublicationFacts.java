package io.outboxcdc.monitor.core;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What the catalogs say of an outbox and its publication.
 *
 * @param name the publication's name
 * @param table the outbox, schema and name
 * @param oid of the publication; empty when there is none
 * @param unlogged the outbox or one of its partitions, when its rows are never in the WAL
 * @param tables the names of the tables that it publishes; empty when it publishes all of a schema or database
 * @param youngerThanSlot whether it was made or altered after the position that its slot stands at
 * @param rowFilter the condition that an event has to meet to be published, where no other publication has the rest
 * @param unpublishedColumns columns that an event needs and the publication's column list leaves out
 * @param leftOut the connector's setting that keeps out what is published
 */
public record PublicationFacts(
        String name,
        String table,
        Optional<Long> oid,
        boolean tableExists,
        boolean partitioned,
        Optional<String> unlogged,
        boolean covered,
        boolean inserts,
        boolean viaRoot,
        Optional<Set<String>> tables,
        boolean youngerThanSlot,
        Optional<String> rowFilter,
        List<String> unpublishedColumns,
        Optional<SettingFinding> leftOut) {

    /** The same, with what the slot's connector makes of it. */
    public PublicationFacts with(Optional<SettingFinding> setting) {
        return new PublicationFacts(
                name,
                table,
                oid,
                tableExists,
                partitioned,
                unlogged,
                covered,
                inserts,
                viaRoot,
                tables,
                youngerThanSlot,
                rowFilter,
                unpublishedColumns,
                setting);
    }

    /** Whether a statement names a table that is published. */
    boolean isWritten(String statement) {
        return tables.map(names -> names.stream()
                        .anyMatch(name -> Pattern.compile("\\b" + Pattern.quote(name) + "\\b")
                                .matcher(statement)
                                .find()))
                .orElse(true);
    }

    /** Why rows of the outbox do not arrive; empty when they do. */
    public Optional<String> problem() {
        return unpublished()
                .or(() -> leftOut.map(setting -> "the connector has " + setting.found() + ": " + setting.why()));
    }

    private Optional<String> unpublished() {
        if (!tableExists) {
            return Optional.of("table " + table + " does not exist");
        }
        if (unlogged.isPresent()) {
            return Optional.of("table " + unlogged.get() + " is UNLOGGED: its rows are never in the WAL");
        }
        if (oid.isEmpty()) {
            return Optional.of("publication " + name + " does not exist");
        }
        if (!covered) {
            return Optional.of("publication " + name + " does not contain table " + table);
        }
        if (!inserts) {
            return Optional.of("publication " + name + " does not publish inserts");
        }
        if (partitioned && !viaRoot) {
            return Optional.of("publication " + name + " has publish_via_partition_root off, and " + table
                    + " is partitioned: rows go out under the names of partitions, which the connector leaves out");
        }
        if (rowFilter.isPresent()) {
            return Optional.of(
                    "publication " + name + " publishes only some rows of " + table + ": WHERE " + rowFilter.get());
        }
        return unpublishedColumns.isEmpty()
                ? Optional.empty()
                : Optional.of("the column list of publication " + name + " leaves out "
                        + String.join(", ", unpublishedColumns));
    }

    /** What to do about the problem. */
    String remedy() {
        if (unpublished().isEmpty()) {
            return leftOut.map(SettingFinding::remedy).orElse("")
                    + " Then send again what is missing: outboxctl verify names it.";
        }
        if (unlogged.isPresent()) {
            return "ALTER TABLE " + unlogged.get()
                    + " SET LOGGED. Then send again what is missing: outboxctl verify names it.";
        }
        String publication = Words.identifier(name);
        String unfilter = rowFilter.isPresent()
                ? " Take the filter off in one transaction: ALTER PUBLICATION %1$s DROP TABLE %2$s; ALTER PUBLICATION %1$s ADD TABLE %2$s."
                        .formatted(publication, table)
                : "";
        return "Stop the connector, so that no new event overtakes those that were kept out." + unfilter
                + " Apply 30_publication.sql. Then delete the connector's offsets, send again what is missing by"
                + " outboxctl slot recreate --send-again-since, and start the connector."
                + " Never drop a publication that a slot reads.";
    }
}
