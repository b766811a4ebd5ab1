package io.outboxcdc.admin.kafka;

import java.util.Set;
/**
 * What the brokers report.
 *
 * @param metadataLevel the highest {@code metadata.version} that a broker supports; 0 when unknown
 */
public record KafkaCluster(int metadataLevel, Set<String> topicNames) {}
