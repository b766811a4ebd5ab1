package io.outboxcdc.spring;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Optional;

/** The application's Jackson 3 or Jackson 2 mapper, or a default mapper if it has no such bean. */
final class JacksonPayloadMapper implements PayloadMapper {

    private final SingletonSupplier<PayloadMapper> delegate;

    JacksonPayloadMapper(BeanFactory beans) {
        // Resolved at first use, so an application that publishes only text needs no Jackson.
        this.delegate = SingletonSupplier.of(() -> find(beans));
    }

    @Override
    public String write(Object object) throws Exception {
        return delegate.obtain().write(object);
    }

    @Override
    public @Nullable Object read(String json, Type type) throws Exception {
        return delegate.obtain().read(json, type);
    }

    private static PayloadMapper find(BeanFactory beans) {
        ClassLoader loader = JacksonPayloadMapper.class.getClassLoader();
        boolean has3 = ClassUtils.isPresent("tools.jackson.databind.ObjectMapper", loader);
        boolean has2 = ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", loader);
        Assert.state(
                has2 || has3,
                "Converting a payload needs Jackson. Add spring-boot-starter-json or define a PayloadMapper bean.");
        Optional<PayloadMapper> bean = has3 ? Jackson3.bean(beans) : Optional.empty();
        return bean.or(() -> has2 ? Jackson2.bean(beans) : Optional.empty())
                .orElseGet(() -> has3 ? Jackson3.standard() : Jackson2.standard());
    }

    private record Jackson3(JsonMapper mapper) implements PayloadMapper {
        static Optional<PayloadMapper> bean(BeanFactory beans) {
            return Optional.ofNullable(beans.getBeanProvider(JsonMapper.class).getIfAvailable())
                    .map(Jackson3::new);
        }

        static PayloadMapper standard() {
            return new Jackson3(JsonMapper.builder().findAndAddModules().build());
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
        static Optional<PayloadMapper> bean(BeanFactory beans) {
            return Optional.ofNullable(beans.getBeanProvider(ObjectMapper.class).getIfAvailable())
                    .map(Jackson2::new);
        }

        static PayloadMapper standard() {
            return new Jackson2(new ObjectMapper()
                    .findAndRegisterModules()
                    .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));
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
