package io.outboxcdc.service;

import org.postgresql.util.OSUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads libpq's connection service files. The driver's own reader rejects most of libpq's keywords. */
final class ServiceFile {

    private ServiceFile() {}

    /** The settings of a service, from the user's file or else the system's. */
    static Map<String, String> read(String service, Map<String, String> environment) {
        List<Path> files = locations(environment);
        return files.stream()
                .filter(Files::exists)
                .flatMap(file -> section(file, service).stream())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the connection service is not defined in " + files
                        + ". Check PGSERVICE or the URL's service, and PGSERVICEFILE"));
    }

    private static List<Path> locations(Map<String, String> environment) {
        // A URL from a configuration file comes without an environment, but the files are where the process's says.
        Map<String, String> variables = new HashMap<>(System.getenv());
        variables.putAll(environment);
        variables.values().removeIf(String::isBlank);
        String home = OSUtil.getUserConfigRootDirectory();
        List<Path> files = new ArrayList<>();
        files.add(Path.of(System.getProperty(
                "org.postgresql.pgservicefile", variables.getOrDefault("PGSERVICEFILE", home + "/.pg_service.conf"))));
        Optional.ofNullable(variables.get("PGSYSCONFDIR"))
                .ifPresent(folder -> files.add(Path.of(folder, "pg_service.conf")));
        return files;
    }

    private static Optional<Map<String, String>> section(Path file, String service) {
        List<String> lines = lines(file);
        int header = lines.indexOf("[" + service + "]");
        if (header < 0) {
            return Optional.empty();
        }
        Map<String, String> settings = new HashMap<>();
        for (int i = header + 1; i < lines.size() && !lines.get(i).startsWith("["); i++) {
            String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (!line.matches("\\w+=.*")) {
                throw new IllegalArgumentException(
                        "line " + (i + 1) + " of " + file + " must have the form keyword=value");
            }
            String[] pair = line.split("=", 2);
            settings.putIfAbsent(pair[0], pair[1]);
        }
        return Optional.of(settings);
    }

    private static List<String> lines(Path file) {
        try {
            return TextFile.read(file).lines().map(String::strip).toList();
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the service file " + file + ": " + e.getMessage(), e);
        }
    }
}
