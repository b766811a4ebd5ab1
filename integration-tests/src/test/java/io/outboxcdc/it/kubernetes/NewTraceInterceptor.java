package io.outboxcdc.it.kubernetes;

import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Replaces each record's trace, like the OpenTelemetry interceptor that Strimzi's {@code spec.tracing} installs. */
public final class NewTraceInterceptor implements ProducerInterceptor<byte[], byte[]> {

    static final String TRACE = "00-11111111111111111111111111111111-2222222222222222-01";

    @Override
    public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
        record.headers().remove("traceparent").add("traceparent", TRACE.getBytes(StandardCharsets.UTF_8));
        return record;
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
