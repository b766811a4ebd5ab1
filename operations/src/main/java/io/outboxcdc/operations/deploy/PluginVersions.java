package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The versions of one connector class that a worker has. */
record PluginVersions(List<String> versions) {
    private static final Pattern RELEASE = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\..*");

    /** Reads the response of {@code /connector-plugins}. */
    static PluginVersions of(JsonNode plugins, String simpleClassName) {
        return new PluginVersions(plugins.valueStream()
                .filter(plugin -> plugin.path("class").asText().endsWith("." + simpleClassName))
                .map(plugin -> plugin.path("version").asText())
                .toList());
    }

    /** Whether even the newest, which Connect runs, is known to precede this release. */
    boolean areBefore(int major, int minor) {
        return !versions.isEmpty() && versions.stream().allMatch(version -> isBefore(version, major, minor));
    }

    private static boolean isBefore(String version, int major, int minor) {
        Matcher release = RELEASE.matcher(version);
        if (!release.matches()) {
            return false;
        }
        int itsMajor = Integer.parseInt(release.group(1));
        return itsMajor < major || (itsMajor == major && Integer.parseInt(release.group(2)) < minor);
    }

    @Override
    public String toString() {
        return String.join(", ", versions);
    }
}
