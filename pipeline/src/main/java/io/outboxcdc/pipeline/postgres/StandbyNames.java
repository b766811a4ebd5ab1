package io.outboxcdc.pipeline.postgres;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The value of {@code synchronous_standby_names}.
 *
 * @param required how many replication clients must confirm each commit; 0 if the setting is empty
 * @param names application names, or {@code *}
 * @param quorum whether any of them may confirm, instead of the first ones
 */
public record StandbyNames(int required, List<String> names, boolean quorum) {

    /** The application name of a connector's replication connection. Debezium does not let a configuration change it. */
    public static final String CONNECTOR = "Debezium Streaming";

    private static final Pattern COUNTED = Pattern.compile("(?is)\\s*(?:(first|any)\\s+)?(\\d{1,9})\\s*\\((.*)\\)\\s*");
    private static final Pattern NAME = Pattern.compile("\"((?:[^\"]|\"\")*+)\"|[^\\s,\"]+");

    /** Expects a value that the server has accepted. */
    public static StandbyNames parse(String setting) {
        Matcher counted = COUNTED.matcher(setting);
        boolean hasCount = counted.matches();
        List<String> names = NAME.matcher(hasCount ? counted.group(3) : setting)
                .results()
                .map(name ->
                        name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
                .toList();
        return hasCount
                ? new StandbyNames(Integer.parseInt(counted.group(2)), names, "any".equalsIgnoreCase(counted.group(1)))
                : new StandbyNames(Math.min(1, names.size()), names, false);
    }

    /** The setting's value. */
    public String text() {
        return required == 0
                ? ""
                : names.stream()
                        .map(name -> '"' + name.replace("\"", "\"\"") + '"')
                        .collect(Collectors.joining(", ", (quorum ? "ANY " : "FIRST ") + required + " (", ")"));
    }

    public boolean matches(String application) {
        return names.contains("*") || lists(application);
    }

    /** Whether it matches by name, and so on purpose. */
    public boolean lists(String application) {
        return names.stream().anyMatch(application::equalsIgnoreCase);
    }

    /** Whether each commit must reach a physical standby, because the logical clients cannot stand in for one. */
    public boolean requiresStandby(List<String> logicalClients) {
        return !matches(CONNECTOR)
                && logicalClients.stream().filter(this::matches).count() < required;
    }
}
