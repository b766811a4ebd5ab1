package io.outboxcdc.operations.schema;

import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.task.store.Home;

import java.util.function.Predicate;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/** A pipeline's installation as SQL text, for a migration tool or an administrator. */
public final class SchemaSql {

    private static final String HEADER = """
            -- Outbox CDC %s for the pipeline %s, from outboxctl schema sql. Apply it in one transaction, as often as you like.
            DO $$ BEGIN PERFORM pg_advisory_xact_lock(hashtextextended('outbox installation', 0)); END $$;
            """;

    /** Writers queue behind the locks that the transaction already holds. */
    private static final String LOCK_TIMEOUT = "SET LOCAL lock_timeout = '5s';\n";

    private static final String ONCE_THE_SLOT_EXISTS = """
            -- These scripts grant write privileges, so they wait for the slot.
            DO $with_slot$ BEGIN
            IF NOT EXISTS (SELECT FROM %s) THEN
                RAISE WARNING 'events are not published until you apply the SQL of outboxctl schema sql --only slot';
                RETURN;
            END IF;
            EXECUTE $scripts$
            %s$scripts$;
            END $with_slot$;
            """;

    private static final Predicate<String> LETS_WRITE = script -> script.matches("(50|6.)_.*");

    private final SchemaFile pipeline;
    private final boolean relay;

    public SchemaSql(SchemaFile pipeline) {
        this.pipeline = pipeline;
        relay = is("outbox.polling", "on") && !pipeline.settings().containsKey("outbox.replication");
    }

    /**
     * The SQL of one part.
     *
     * @param part {@code outbox}, {@code slot}, {@code inbox}, or a script's file name
     * @throws IllegalArgumentException if the pipeline has no such part, or a setting cannot be written into a script
     */
    public String text(String part) {
        String header = HEADER.formatted(SchemaVersion.BUNDLED, pipeline.names().name());
        boolean hasSlot = !relay && !is("outbox.replication", "off");
        return switch (part) {
            case "outbox" -> header + LOCK_TIMEOUT + (hasSlot ? beforeSlot() : inUse(_ -> true));
            case "slot" -> {
                if (!hasSlot) {
                    throw new IllegalArgumentException("A pipeline with these settings has no slot. Omit --only slot.");
                }
                yield header + inUse(LETS_WRITE.or(SchemaReader.SLOT_SCRIPT::equals));
            }
            case "inbox" -> header + script(SchemaReader.INBOX_SCRIPT);
            default -> script(part);
        };
    }

    private String beforeSlot() {
        return inUse(LETS_WRITE.or(SchemaReader.SLOT_SCRIPT::equals).negate())
                + ONCE_THE_SLOT_EXISTS.formatted(
                        Home.own(pipeline.names().outbox()).sql(SLOT), inUse(LETS_WRITE));
    }

    private String inUse(Predicate<String> selected) {
        return SqlScripts.bundled().texts().keySet().stream()
                .filter(script -> script.matches(relay ? "(1.|20|55|6.)_.*" : "[1-6]._.*"))
                .filter(selected)
                .filter(script -> !SchemaPlan.OPTIONAL_SCRIPTS.containsKey(script)
                        || !pipeline.settings()
                                .getOrDefault(SchemaPlan.OPTIONAL_SCRIPTS.get(script), "off")
                                .equalsIgnoreCase("off"))
                .map(this::script)
                .collect(Collectors.joining("\n"));
    }

    private String script(String name) {
        SqlScripts scripts =
                name.startsWith("migrations/") ? SqlScripts.migrations().named(pipeline.names()) : pipeline.scripts();
        return String.join("", scripts.only(name).texts().values());
    }

    private boolean is(String setting, String value) {
        return value.equalsIgnoreCase(pipeline.settings().get(setting));
    }
}
