package io.outboxcdc.evidence.rest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The tracked record, with a line for each class. It is saved after every change, so an interrupted run loses nothing. */
final class ResultFile {

    private static final String HEAD = "# class\tresult\trelease\tlast passing commit\tlast run\tseconds";

    private final Path file;
    private final Map<String, Result> results = new TreeMap<>();

    ResultFile(Path file) throws IOException {
        this.file = file;
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            if (!line.startsWith("#") && !line.isBlank()) {
                read(line);
            }
        }
    }

    Result of(TestClass test) {
        return results.getOrDefault(test.name(), Result.withoutRun(Result.PENDING));
    }

    void put(TestClass test, Result result) throws IOException {
        results.put(test.name(), result);
        save();
    }

    /** Adds new classes and removes deleted ones. An integration test of another tier gets a line too, to show that it is known. */
    void align(List<TestClass> found) throws IOException {
        Map<String, Result> aligned = new TreeMap<>();
        for (TestClass test : found) {
            if (test.selected()) {
                aligned.put(test.name(), of(test).isOfAnotherTier() ? Result.withoutRun(Result.PENDING) : of(test));
            } else if (test.suite().variant().isEmpty() && test.className().endsWith("IT")) {
                aligned.put(
                        test.name(),
                        Result.withoutRun(test.tags().contains("benchmark") ? Result.BENCHMARK : Result.CI));
            }
        }
        results.clear();
        results.putAll(aligned);
        save();
    }

    private void read(String line) throws IOException {
        String[] cells = line.split("\t", -1);
        try {
            Instant ranAt = cells[4].equals("-") ? Instant.EPOCH : Instant.parse(cells[4]);
            results.put(
                    cells[0],
                    new Result(cells[1], cells[2], cells[3], ranAt, Duration.ofSeconds(Long.parseLong(cells[5]))));
        } catch (IndexOutOfBoundsException | DateTimeParseException | NumberFormatException e) {
            throw new IOException(file + " has a malformed line. Delete it, and its class runs again: " + line, e);
        }
    }

    private void save() throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEAD));
        results.forEach((name, result) -> lines.add(String.join(
                "\t",
                name,
                result.state(),
                result.release(),
                result.passedAt(),
                result.ranAt().equals(Instant.EPOCH) ? "-" : result.ranAt().toString(),
                Long.toString(result.took().toSeconds()))));
        // With this count, .ci/check-record notices a deleted row.
        lines.add("# rows\t" + results.size());
        Path part = Files.write(file.resolveSibling(file.getFileName() + ".part"), lines);
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
