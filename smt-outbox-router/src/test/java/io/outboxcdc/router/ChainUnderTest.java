package io.outboxcdc.router;

import io.outboxcdc.router.internal.connector.output.Converters;
import io.outboxcdc.router.internal.connector.output.GuardedChain;
import io.outboxcdc.router.internal.connector.output.OutageWait;
import io.outboxcdc.router.internal.connector.output.OutputLimits;
import io.outboxcdc.router.internal.connector.output.RejectionHistory;
import io.outboxcdc.router.internal.connector.output.Stage;
import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.link.TaskLink;
import io.outboxcdc.router.internal.link.TaskThread;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.storage.StringConverter;
import org.apache.kafka.connect.transforms.Transformation;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.router.OutboxRow.aRow;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Builds the router with real transforms and converters after it. A plugin is its class name followed by {@code key=value} options. */
final class ChainUnderTest implements TaskLink {

    static final String PLAIN = "io.outboxcdc.router.OutboxConverter";
    static final String PAYLOAD = "{\"n\": \"confidential ü\"}";
    static final int MAX_REJECTIONS = 3;

    final RouterUnderTest router;

    /** The same router without a chain. */
    final RouterUnderTest alone;

    Converter key = converter(PLAIN, true);
    Converter value = converter(PLAIN, false);
    HeaderConverter header = new StringConverter();
    OutputLimits limits = new OutputLimits(1_048_576, MAX_REJECTIONS, false, TopicCatalog.UNKNOWN);
    OutageWait outage = delay -> false;
    RejectionHistory history = new RejectionHistory() {};
    private final List<Stage> stages = new ArrayList<>();
    private @Nullable GuardedChain chain;

    ChainUnderTest(String... routerOptions) {
        router = RouterUnderTest.asShipped(routerOptions);
        alone = RouterUnderTest.asShipped(routerOptions);
        then(new Stage("transforms.outbox", true, this::route, router.router));
    }

    static ChainUnderTest expanding() {
        return new ChainUnderTest("table.expand.json.payload", "true");
    }

    ChainUnderTest then(Stage stage) {
        stages.add(stage);
        return this;
    }

    ChainUnderTest then(String plugin) {
        Transformation<SourceRecord> transform = transform(plugin);
        return then(new Stage("transforms.later", false, transform::apply, transform));
    }

    ChainUnderTest value(String plugin) {
        value = converter(plugin, false);
        return this;
    }

    GuardedChain build() {
        chain = new GuardedChain(stages, new Converters(key, value, header), limits, outage, history);
        return chain;
    }

    private @Nullable SourceRecord route(SourceRecord change) {
        TaskThread.bind(this);
        try {
            return router.router.apply(change);
        } finally {
            TaskThread.unbind();
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R extends ConnectRecord<R>> @Nullable R publish(R event, boolean expanded) throws RejectedException {
        return (R) Objects.requireNonNull(chain).finishEvent((SourceRecord) event, expanded);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R extends ConnectRecord<R>> R publishDeadLetter(R letter) {
        return (R) Objects.requireNonNull(chain).finishLetter((SourceRecord) letter);
    }

    @SuppressWarnings("unchecked")
    static Transformation<SourceRecord> transform(String plugin) {
        Transformation<SourceRecord> transform =
                (Transformation<SourceRecord>) create(plugin.startsWith("io.") ? plugin : "transforms." + plugin);
        transform.configure(options(plugin));
        return transform;
    }

    static Converter converter(String plugin, boolean isKey) {
        Converter converter = (Converter) create(plugin);
        converter.configure(options(plugin), isKey);
        return converter;
    }

    static HeaderConverter headerConverter(String plugin) {
        HeaderConverter converter = (HeaderConverter) create(plugin);
        converter.configure(options(plugin + " converter.type=header"));
        return converter;
    }

    static String apicurio(String plugin, StubRegistry registry) {
        return apicurio(plugin, registry.url());
    }

    static String apicurio(String plugin, String url) {
        return "io.apicurio.registry.utils.converter." + plugin
                + " apicurio.registry.auto-register=true apicurio.registry.retry-count=0 apicurio.registry.url="
                + url;
    }

    static SourceRecord send(GuardedChain chain, String payload) {
        return Objects.requireNonNull(
                chain.apply(aRow().with("payload", payload).record()));
    }

    static String text(@Nullable Object bytes) {
        return bytes == null ? "" : new String((byte[]) bytes, UTF_8);
    }

    /** Empty for an event. */
    static String reason(SourceRecord record) {
        return text(RouterUnderTest.header(record, "outbox.error.reason"));
    }

    private static Object create(String plugin) {
        String name = plugin.split(" ", 2)[0];
        try {
            return Class.forName(name.startsWith("io.") ? name : "org.apache.kafka.connect." + name)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(name, e);
        }
    }

    private static Map<String, String> options(String plugin) {
        return Stream.of(plugin.split(" ", -1))
                .skip(1)
                .map(option -> option.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }
}
