package io.outboxcdc.cli;

import picocli.CommandLine.Help;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists the commands in the help by task. */
final class CommandGroups {
    private static final List<Map.Entry<String, List<String>>> GROUPS = List.of(
            Map.entry("Try it", List.of("demo", "up", "consume")),
            Map.entry("Install", List.of("init", "schema", "deploy")),
            Map.entry("Check", List.of("list", "status", "doctor", "verify", "audit")),
            Map.entry("Control", List.of("pause", "stop", "resume", "restart", "maintain")),
            Map.entry("Follow events", List.of("find", "tail", "holds")),
            Map.entry("Repair", List.of("deadletters", "inbox", "replay", "slot")));

    private CommandGroups() {}

    static String render(Help help) {
        if (help.commandSpec().parent() != null) {
            return help.commandList();
        }
        Map<String, Help> rest = new LinkedHashMap<>(help.subcommands());
        StringBuilder text = new StringBuilder();
        for (Map.Entry<String, List<String>> group : GROUPS) {
            Map<String, Help> commands = new LinkedHashMap<>();
            for (String name : group.getValue()) {
                // A key includes the command's aliases.
                rest.keySet().stream()
                        .filter(key -> key.matches(name + "(,.*)?"))
                        .findFirst()
                        .ifPresent(key -> commands.put(key, rest.remove(key)));
            }
            text.append(section(help, group.getKey(), commands));
        }
        return text + section(help, "Other", rest);
    }

    private static String section(Help help, String heading, Map<String, Help> commands) {
        return commands.isEmpty() ? "" : help.createHeading("%n" + heading + ":%n") + help.commandList(commands);
    }
}
