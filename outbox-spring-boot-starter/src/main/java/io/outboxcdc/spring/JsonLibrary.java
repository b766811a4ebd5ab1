package io.outboxcdc.spring;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.ClassUtils;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The versions of Jackson, and the properties by which an application chooses between them. */
enum JsonLibrary {
    JACKSON3("tools.jackson.databind.ObjectMapper"),
    JACKSON2("com.fasterxml.jackson.databind.ObjectMapper");

    static final String PROPERTY = "outbox.json-mapper";

    private static final List<String> BOOT_PROPERTIES = List.of(
            "spring.http.converters.preferred-json-mapper",
            "spring.mvc.converters.preferred-json-mapper",
            "spring.http.codecs.preferred-json-mapper",
            "spring.graphql.rsocket.preferred-json-mapper",
            "spring.rsocket.preferred-mapper",
            "spring.websocket.messaging.preferred-json-mapper");

    private final String mapperClass;

    JsonLibrary(String mapperClass) {
        this.mapperClass = mapperClass;
    }

    boolean isPresent() {
        return ClassUtils.isPresent(mapperClass, JsonLibrary.class.getClassLoader());
    }

    String propertyValue() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<JsonLibrary> configured(Binder properties) {
        return Optional.ofNullable(properties.bind(PROPERTY, JsonLibrary.class).orElse(null));
    }

    /** Those of Spring Boot's own properties that are set. Their values can also name other libraries, such as Gson. */
    static Map<String, String> preferences(Binder properties) {
        Map<String, String> preferences = new LinkedHashMap<>();
        for (String name : BOOT_PROPERTIES) {
            String value = properties.bind(name, String.class).orElse("");
            if (value != null && !value.isBlank()) {
                preferences.put(name, value.strip().toLowerCase(Locale.ROOT));
            }
        }
        return preferences;
    }

    /** Spring Boot calls its own default version "jackson". */
    boolean isCalled(String preference) {
        JsonLibrary ofBoot = String.valueOf(SpringBootVersion.getVersion()).startsWith("3.") ? JACKSON2 : JACKSON3;
        return preference.equals(propertyValue()) || (this == ofBoot && preference.equals("jackson"));
    }
}
