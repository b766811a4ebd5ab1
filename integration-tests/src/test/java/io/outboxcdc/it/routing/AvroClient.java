package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.Releases;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Apicurio's serializer and deserializer, from jars that are fetched on demand and so are not on the class path. */
final class AvroClient implements AutoCloseable {

    private static final String VERSION = "2.6.13.Final";

    private final URLClassLoader loader;
    private final Serializer<Object> serializer;
    private final Deserializer<Object> deserializer;

    @SuppressWarnings("unchecked")
    AvroClient(Map<String, String> writerSettings) throws Exception {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(plugin())) {
            for (Path file : files.toList()) {
                jars.add(file.toUri().toURL());
            }
        }
        loader = new URLClassLoader(jars.toArray(URL[]::new), getClass().getClassLoader());
        ClassLoader saved = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            serializer = (Serializer<Object>) create("io.apicurio.registry.serde.avro.AvroKafkaSerializer");
            serializer.configure(writerSettings, false);
            deserializer = (Deserializer<Object>) create("io.apicurio.registry.serde.avro.AvroKafkaDeserializer");
            deserializer.configure(Map.of("apicurio.registry.url", writerSettings.get("apicurio.registry.url")), false);
        } finally {
            Thread.currentThread().setContextClassLoader(saved);
        }
    }

    static Path plugin() throws IOException, InterruptedException {
        return Path.of(
                Releases.fetch("apicurio-converter-" + VERSION, "copy-dependencies", "apicurio.version=" + VERSION));
    }

    /** {@code fields} are those of a record schema, in JSON with single quotes. */
    byte[] serialize(String topic, String fields, Object... values) throws ReflectiveOperationException {
        Object parser = create("org.apache.avro.Schema$Parser");
        Object schema = parser.getClass()
                .getMethod("parse", String.class)
                .invoke(parser, ("{'type': 'record', 'name': 'Order', 'fields': [" + fields + "]}").replace('\'', '"'));
        Object record = loader.loadClass("org.apache.avro.generic.GenericData$Record")
                .getConstructor(loader.loadClass("org.apache.avro.Schema"))
                .newInstance(schema);
        for (int i = 0; i < values.length; i++) {
            record.getClass().getMethod("put", int.class, Object.class).invoke(record, i, values[i]);
        }
        return serializer.serialize(topic, record);
    }

    String json(ConsumerRecord<byte[], byte[]> record) {
        return deserializer
                .deserialize(record.topic(), record.headers(), record.value())
                .toString();
    }

    @Override
    public void close() throws IOException {
        serializer.close();
        deserializer.close();
        loader.close();
    }

    private Object create(String type) throws ReflectiveOperationException {
        return loader.loadClass(type).getConstructor().newInstance();
    }
}
