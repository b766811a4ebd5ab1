package io.outboxcdc.evidence.rest;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A process that runs one suite's classes in turn, so that they can share a stack as they do under Failsafe. */
final class TestJvm implements AutoCloseable {

    private final Suite suite;
    private final Process process;
    private final PrintStream requests;
    private final BufferedReader answers;

    TestJvm(Suite suite, List<String> options) throws IOException {
        this.suite = suite;
        Path module = suite.module();
        // The module's own JUnit comes first, because Spring Boot 3 has an older one than this driver.
        String classPath = String.join(
                File.pathSeparator,
                module.resolve("target/test-classes").toString(),
                module.resolve("target/classes").toString(),
                Files.readString(module.resolve(Suite.CLASS_PATH)).strip(),
                System.getProperty("java.class.path"));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(suite.jvmOptions());
        command.addAll(options);
        command.addAll(List.of("-ea", "-Dbasedir=" + module, "-cp", classPath));
        command.addAll(List.of(TestJvmMain.class.getName(), suite.tags(), suite.variant()));
        ProcessBuilder jvm =
                new ProcessBuilder(command).directory(module.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT);
        jvm.environment().putAll(suite.environment());
        this.process = jvm.start();
        this.requests = new PrintStream(process.getOutputStream(), true, UTF_8);
        this.answers = process.inputReader(UTF_8);
    }

    List<TestClass> list() throws IOException {
        String answer = ask(TestJvmMain.LIST)
                .orElseThrow(() -> new IOException("The tests of " + suite.module() + " could not be listed."));
        List<TestClass> found = new ArrayList<>();
        for (String entry : answer.split(" ", -1)) {
            String[] parts = entry.split(":", -1);
            if (!entry.isEmpty()) {
                found.add(new TestClass(suite, parts[0], Boolean.parseBoolean(parts[1]), Set.of(parts[2].split(","))));
            }
        }
        return found;
    }

    /** Returns the class's state. It has failed if the JVM ends, as it does when a test hangs. */
    String run(TestClass test) throws IOException {
        return ask(test.className()).orElse(Result.FAILED);
    }

    private Optional<String> ask(String request) throws IOException {
        requests.println(request);
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            if (line.startsWith(TestJvmMain.ANSWER)) {
                return Optional.of(line.substring(TestJvmMain.ANSWER.length()));
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        requests.close();
        process.onExit().join();
    }
}
