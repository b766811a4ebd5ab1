package io.outboxcdc.it.compat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.relay.config.RelayOption;
import io.outboxcdc.relay.serve.RelayMetric;
import io.outboxcdc.router.OutboxRouter;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.commons.io.FileUtils;
import org.apache.commons.io.filefilter.IOFileFilter;
import org.apache.commons.io.filefilter.NotFileFilter;
import org.apache.commons.io.filefilter.RegexFileFilter;
import org.apache.commons.io.filefilter.SuffixFileFilter;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.junit.platform.commons.support.ReflectionSupport;
import picocli.CommandLine;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names that users' programs, scripts and dashboards can depend on, read from the code. */
final class PublicSurface {

    private final SortedSet<String> lines = new TreeSet<>();
    private final JavaClasses libraries = ArchConfiguration.withThreadLocalScope(configuration -> {
        // Only the list of types is needed, and resolving their dependencies takes seconds.
        configuration.setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter().importPackages("io.outboxcdc.sql", "io.outboxcdc.client", "io.outboxcdc.router");
    });

    private PublicSurface() {}

    static SortedSet<String> of(Path home) throws IOException, ClassNotFoundException {
        PublicSurface surface = new PublicSurface();
        surface.addTypes();
        surface.addCommand(Outboxctl.commandLine(Map.of(), new Interruption()));
        surface.addRouter();
        surface.addServices();
        surface.add("offset", Stream.of(OffsetKey.values()).map(each -> each.key + " " + each.type));
        surface.addCodes(home);
        for (String module : List.of("outbox-spring-boot-starter", "outbox-spring-boot-test")) {
            surface.add("javap", JavapSignatures.of(home.resolve(module + "/target/classes")));
        }
        surface.addMatches(
                "option spring",
                home.resolve("outbox-spring-boot-starter/target/classes/META-INF/spring-configuration-metadata.json"),
                "\"name\": \"(\\S+)\"");
        Path monitoring = home.resolve("monitoring");
        surface.addMatches("alert", monitoring.resolve("prometheus/outbox-slot-alerts.yml"), "- alert: (\\S+)");
        surface.addMatches("alert", monitoring.resolve("prometheus/outbox-connect-alerts.yml"), "- alert: (\\S+)");
        surface.addMatches(
                "metric worker", monitoring.resolve("jmx-exporter/connect-worker.yml"), "(?m)^ +name: (\\S+)");
        return surface.lines;
    }

    private void addTypes() {
        add(
                "java",
                libraries.stream()
                        .filter(type -> !type.getName().contains(".internal."))
                        .map(JavaClass::reflect)
                        .flatMap(JavaSignatures::of));
    }

    private void addCommand(CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        add("command", Stream.of(name));
        command.getCommandSpec()
                .options()
                .forEach(option -> add(
                        "flag " + name,
                        Stream.of(option.names()).map(flag -> option.arity().max() > 0 ? flag + "=" : flag)));
        add(
                "argument " + name,
                command.getCommandSpec().positionalParameters().stream()
                        .map(argument -> argument.index().min()));
        command.getSubcommands().values().forEach(this::addCommand);
    }

    private void addRouter() {
        List<String> metrics = new ArrayList<>();
        try (OutboxRouter<?> router = new OutboxRouter<>()) {
            add("option router", router.config().names().stream());
            router.configure(Map.of());
            router.withPluginMetrics((PluginMetrics) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {PluginMetrics.class}, (proxy, method, arguments) -> {
                        if (!method.getName().equals("metricName")) {
                            return null;
                        }
                        metrics.add(arguments[0] + " " + arguments[2]);
                        return new MetricName((String) arguments[0], "", "", Map.of());
                    }));
        }
        add("metric router", metrics.stream());
    }

    private void addServices() throws ClassNotFoundException {
        Class<?> options = Class.forName("io.outboxcdc.monitor.config.Option");
        add(
                "option monitor",
                Stream.of(options.getEnumConstants())
                        .map(option -> ReflectionSupport.invokeMethod(
                                ReflectionSupport.findMethod(options, "key").orElseThrow(), option)));
        add("option relay", Stream.of(RelayOption.values()).map(RelayOption::key));
        add(
                "metric monitor",
                Stream.of(Metric.values())
                        .map(metric -> metric.queryName() + " " + metric.of().labels()));
        add("metric relay", Stream.of(RelayMetric.values()).map(RelayMetric::queryName));
    }

    /** A code is a string literal, the start of one, or an enum constant. */
    private void addCodes(Path home) throws IOException {
        IOFileFilter mainFolders = new NotFileFilter(new RegexFileFilter("target|test|\\..*"));
        for (File source : FileUtils.listFiles(home.toFile(), new SuffixFileFilter(".java"), mainFolders)) {
            addMatches("code", source.toPath(), "\"\\[?([A-Z][A-Z0-9_]+)[\":\\]]");
            addMatches("code", source.toPath(), "(?m)^ +([A-Z][A-Z0-9_]+)(?:[(,;]|$)");
        }
    }

    private void addMatches(String kind, Path file, String regex) throws IOException {
        add(
                kind,
                Pattern.compile(regex).matcher(Files.readString(file)).results().map(match -> match.group(1)));
    }

    private void add(String kind, Stream<?> names) {
        names.forEach(name -> lines.add(kind + " " + name));
    }
}
