package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.InboxReceiver;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.jspecify.annotations.Nullable;
import org.springframework.kafka.core.ConsumerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;

/** Intercepts a container's consumer factory, to check the container as it starts and attach its consumers to the inbox. */
record AttachedConsumers(
        ConsumerFactory<byte[], byte[]> consumers, InboxReceiver receiver, Supplier<ContainerRules> rules)
        implements MethodInterceptor {

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        @Nullable Object[] arguments = call.getArguments();
        // A container calls the overload with group id, client id prefix and suffix, and its own properties.
        if (!call.getMethod().getName().equals("createConsumer") || arguments.length != 4) {
            return call.proceed();
        }
        String group = (String) arguments[0];
        Properties overrides = arguments[3] instanceof Properties given ? (Properties) given.clone() : new Properties();
        Map<String, Object> config = new HashMap<>(consumers.getConfigurationProperties());
        overrides.stringPropertyNames().forEach(name -> config.put(name, overrides.getProperty(name)));
        overrides.forEach((name, value) -> config.put(name.toString(), value));
        if (group != null) {
            config.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        }
        rules.get().check(config);

        boolean atEnd = String.valueOf(config.get(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG))
                .strip()
                .equalsIgnoreCase("latest");
        if (atEnd) {
            overrides.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        }
        Consumer<byte[], byte[]> kafka =
                consumers.createConsumer(group, (String) arguments[1], (String) arguments[2], overrides);
        return atEnd ? receiver.attachAtEnd(kafka) : receiver.attach(kafka);
    }
}
