package io.outboxcdc.evidence.rest;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Runs on a module's test class path, and answers each line of its input: {@link #LIST}, or the name of a class to run. */
public final class TestJvmMain {

    static final String LIST = "list";
    /** Marks an answer, since the processes that tests start can write to the same output. */
    static final String ANSWER = "rest> ";

    private final PrintStream answers = System.out;
    private final PrintStream console = System.err;
    private final PostDiscoveryFilter selection;
    private final String variant;

    private TestJvmMain(String tags, String variant) {
        this.selection = TagFilter.includeTags(tags);
        this.variant = variant;
    }

    /** The arguments are the suite's tag expression and variant. */
    public static void main(String[] args) throws IOException {
        TestJvmMain jvm = new TestJvmMain(args[0], args[1]);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try {
            for (String request = requests.readLine(); request != null; request = requests.readLine()) {
                String answer = request.equals(LIST) ? jvm.list() : jvm.run(request);
                jvm.answers.printf("%n%s%s%n", ANSWER, answer);
            }
        } catch (RuntimeException | Error e) {
            e.printStackTrace(jvm.console);
        }
        // A shared stack's threads would keep the JVM alive. Its shutdown hook stops the servers.
        System.exit(0);
    }

    /** For each class {@code NAME:SELECTED:TAG,TAG}, separated by spaces. */
    private String list() {
        Map<String, Set<String>> all = new TreeMap<>();
        Map<String, Set<String>> selected = new TreeMap<>();
        // Only a filter sees the methods of a parameterized class, which the finished plan omits.
        PostDiscoveryFilter observer = test -> {
            if (test.getSource().orElse(null) instanceof MethodSource) {
                addTags(all, test);
                if (selection.apply(test).included()) {
                    addTags(selected, test);
                }
            }
            return FilterResult.included("");
        };
        LauncherFactory.create()
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClasspathRoots(
                                Set.of(Path.of("target/test-classes").toAbsolutePath())))
                        .filters(ClassNameFilter.includeClassNamePatterns("[^$]*(IT|Test)"), observer)
                        .build());
        StringBuilder answer = new StringBuilder();
        all.forEach((name, tags) -> answer.append(" %s:%s:%s"
                .formatted(name, selected.containsKey(name), String.join(",", selected.getOrDefault(name, tags)))));
        return answer.toString().strip();
    }

    private static void addTags(Map<String, Set<String>> classes, TestDescriptor test) {
        // The first segment is the engine, and the second the outermost class.
        String name = test.getUniqueId().getSegments().get(1).getValue();
        Set<String> tags = classes.computeIfAbsent(name, _ -> new TreeSet<>());
        test.getTags().stream().map(TestTag::getName).forEach(tags::add);
    }

    private String run(String className) throws IOException {
        Path reports = Files.createDirectories(Path.of("target/rest-reports"));
        // Stays open, because a shared stack's loggers keep the stream that they started with.
        PrintStream output = new PrintStream(
                Files.newOutputStream(reports.resolve(className + variant + "-output.txt")), true, UTF_8);
        System.setOut(output);
        System.setErr(output);
        Tally tally = new Tally(console);
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(className))
                                .filters(selection)
                                .build(),
                        tally);
        return tally.state(!variant.isEmpty());
    }
}
