package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.check.SecretRules;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What a deployment changes, a line for each setting; secrets are masked. */
final class SettingsDiff {

    /** The setting that Connect adds by itself, and which is therefore not compared. */
    private static final String NAME = "name";

    private SettingsDiff() {}

    static List<String> lines(Map<String, String> before, Map<String, String> after) {
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        names.remove(NAME);
        List<String> lines = new ArrayList<>();
        for (String name : names) {
            String old = before.get(name);
            String now = after.get(name);
            if (old == null && now != null) {
                lines.add("+ " + name + "=" + SecretRules.shown(name, now));
            } else if (old != null && now == null) {
                lines.add("- " + name + "=" + SecretRules.shown(name, old));
            } else if (old != null && now != null && !old.equals(now)) {
                lines.add("~ " + name + "=" + SecretRules.shown(name, old) + " -> " + SecretRules.shown(name, now));
            }
        }
        return lines;
    }
}
