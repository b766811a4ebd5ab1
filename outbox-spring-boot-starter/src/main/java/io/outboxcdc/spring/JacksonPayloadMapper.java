package io.outboxcdc.spring;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The mapper that the application has chosen: its bean of the version that {@code outbox.json-mapper} or Spring Boot's own
 * properties name, or else its only one. Without such a bean, it is a default mapper.
 */
final class JacksonPayloadMapper implements PayloadMapper, SmartInitializingSingleton {

    private static final Log LOG = LogFactory.getLog(JacksonPayloadMapper.class);
    private static final String MANUAL = " See docs/how-to/use-spring-boot.md#json.";

    private final BeanFactory beans;
    private final Binder properties;
    private final List<JsonLibrary> present =
            Stream.of(JsonLibrary.values()).filter(JsonLibrary::isPresent).toList();
    private final SingletonSupplier<JsonLibrary> chosen;

    /** Resolved late, because a mapper's modules may depend on a bean that publishes. */
    private final SingletonSupplier<PayloadMapper> delegate = SingletonSupplier.of(this::find);

    JacksonPayloadMapper(BeanFactory beans, Binder properties) {
        this.beans = beans;
        this.properties = properties;
        Optional<JsonLibrary> configured = JsonLibrary.configured(properties);
        this.chosen = SingletonSupplier.of(() -> configured.orElseGet(this::choose));
        configured.ifPresent(library -> Assert.state(
                library.isPresent(),
                JsonLibrary.PROPERTY + " is " + library.propertyValue()
                        + ", but that version of Jackson is not on the class path. Add it, or remove the property."));
    }

    /** Chooses the version at startup. Several beans of it only cause a warning, because no conversion guesses between them. */
    @Override
    public void afterSingletonsInstantiated() {
        try {
            if (!present.isEmpty()) {
                beansOf(chosen.obtain()).getIfAvailable();
            }
        } catch (NoUniqueBeanDefinitionException e) {
            LOG.warn("JSON_MAPPER_AMBIGUOUS: converting a payload will throw, because the mapper could be any of the"
                    + " beans " + e.getBeanNamesFound() + ". Mark one as @Primary, or define a PayloadMapper bean."
                    + MANUAL);
        }
    }

    @Override
    public String write(Object object) throws Exception {
        return delegate.obtain().write(object);
    }

    @Override
    public @Nullable Object read(String json, Type type) throws Exception {
        return delegate.obtain().read(json, type);
    }

    boolean lacksJackson() {
        return present.isEmpty();
    }

    private PayloadMapper find() {
        Assert.state(
                !present.isEmpty(),
                "Converting a payload needs Jackson. Add spring-boot-starter-json or define a PayloadMapper bean.");
        return switch (chosen.obtain()) {
            case JACKSON3 -> Jackson3.of(beans);
            case JACKSON2 -> Jackson2.of(beans);
        };
    }

    private JsonLibrary choose() {
        List<JsonLibrary> withBean = present.stream().filter(this::hasBean).toList();
        List<JsonLibrary> candidates = withBean.isEmpty() ? present : withBean;
        if (candidates.size() == 1) {
            return candidates.get(0);
        }
        Map<String, String> preferences = JsonLibrary.preferences(properties);
        List<JsonLibrary> preferred = candidates.stream()
                .filter(library -> preferences.values().stream().allMatch(library::isCalled))
                .toList();
        if (preferred.size() == 1) {
            return preferred.get(0);
        }
        throw new IllegalStateException("JSON_MAPPER_AMBIGUOUS: the application has both Jackson 2 and Jackson 3, which"
                + " write different payloads, and "
                + (preferences.isEmpty() ? "prefers neither" : "sets " + preferences)
                + ". Set " + JsonLibrary.PROPERTY + " to jackson2 or jackson3, or define a PayloadMapper bean."
                + MANUAL);
    }

    private ObjectProvider<?> beansOf(JsonLibrary library) {
        Class<?> type = library == JsonLibrary.JACKSON3 ? Jackson3.type() : Jackson2.type();
        return beans.getBeanProvider(type);
    }

    private boolean hasBean(JsonLibrary library) {
        try {
            return beansOf(library).getIfAvailable() != null;
        } catch (NoUniqueBeanDefinitionException e) {
            return true;
        }
    }

    private record Jackson3(JsonMapper mapper) implements PayloadMapper {
        static Class<?> type() {
            return JsonMapper.class;
        }

        static PayloadMapper of(BeanFactory beans) {
            return new Jackson3(beans.getBeanProvider(JsonMapper.class)
                    .getIfAvailable(
                            () -> JsonMapper.builder().findAndAddModules().build()));
        }

        @Override
        public String write(Object object) {
            return mapper.writeValueAsString(object);
        }

        @Override
        public @Nullable Object read(String json, Type type) {
            return mapper.readValue(json, mapper.constructType(type));
        }
    }

    private record Jackson2(ObjectMapper mapper) implements PayloadMapper {
        static Class<?> type() {
            return ObjectMapper.class;
        }

        static PayloadMapper of(BeanFactory beans) {
            return new Jackson2(beans.getBeanProvider(ObjectMapper.class)
                    .getIfAvailable(() -> new ObjectMapper()
                            .findAndRegisterModules()
                            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)));
        }

        @Override
        public String write(Object object) throws IOException {
            return mapper.writeValueAsString(object);
        }

        @Override
        public @Nullable Object read(String json, Type type) throws IOException {
            return mapper.readValue(json, mapper.constructType(type));
        }
    }
}
