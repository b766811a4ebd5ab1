package io.outboxcdc.it.stored.recorder;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.stored.StoredRecord;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.stored.recorder.Recording.JSON;

/** What the programs have stored in Kafka. */
record KafkaContents(String bootstrapServers) {

    List<StoredRecord> records(String topicPattern) {
        try (Topics topics = new Topics(bootstrapServers)) {
            return topics.names().stream()
                    .filter(topic -> topic.matches(topicPattern))
                    .sorted()
                    .flatMap(topic -> topics.records(topic).stream())
                    .map(StoredRecord::of)
                    .toList();
        }
    }

    /** The cluster's id, and for each topic of the connector its id and the end offsets of its partitions. */
    ObjectNode logs(String connector) throws Exception {
        try (Admin admin = TestStacks.admin(bootstrapServers)) {
            ObjectNode logs = JSON.createObjectNode()
                    .put("cluster", admin.describeCluster().clusterId().get());
            List<String> names = admin.listTopics().names().get().stream()
                    .filter(topic -> topic.startsWith(connector + ".") || topic.endsWith("." + connector))
                    .toList();
            for (TopicDescription topic :
                    admin.describeTopics(names).allTopicNames().get().values()) {
                Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
                topic.partitions()
                        .forEach(each ->
                                latest.put(new TopicPartition(topic.name(), each.partition()), OffsetSpec.latest()));
                long[] ends = new long[latest.size()];
                admin.listOffsets(latest)
                        .all()
                        .get()
                        .forEach((partition, end) -> ends[partition.partition()] = end.offset());
                logs.withObjectProperty("topics")
                        .putObject(topic.name())
                        .put("id", topic.topicId().toString())
                        .putPOJO("ends", ends);
            }
            return logs;
        }
    }

    /** The committed offsets that have metadata: the relay's batch notes, and the inbox's checkpoints. */
    ArrayNode groups() throws Exception {
        ArrayNode offsets = JSON.createArrayNode();
        try (Admin admin = TestStacks.admin(bootstrapServers)) {
            for (GroupListing group : admin.listGroups().all().get()) {
                if (group.protocol().equals("connect")) {
                    continue;
                }
                admin.listConsumerGroupOffsets(group.groupId())
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .forEach((partition, offset) -> {
                            if (!offset.metadata().isEmpty()) {
                                offsets.addObject()
                                        .put("group", group.groupId())
                                        .put("topic", partition.topic())
                                        .put("partition", partition.partition())
                                        .put("offset", offset.offset())
                                        .put("metadata", offset.metadata());
                            }
                        });
            }
        }
        return offsets;
    }
}
