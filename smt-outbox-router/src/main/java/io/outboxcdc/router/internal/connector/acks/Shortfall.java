package io.outboxcdc.router.internal.connector.acks;

import io.outboxcdc.router.internal.connector.acks.Logs.End;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A partition that a leader reported to end before its acknowledged records. It is stored with the loss, so that a later task can
 * find out whether Kafka has the records after all. The end offset alone cannot show that, because other records can refill the gap.
 *
 * @param epoch that leader's epoch
 * @param elected whether that leader was elected after the task's last successful check
 */
record Shortfall(Gap gap, int epoch, boolean elected) {

    private static final Pattern TEXT =
            Pattern.compile("([^ :]+):(\\d{1,9}):(\\d{1,18}):(\\d{1,18}):(\\d{1,9}):(true|false)");

    static List<Shortfall> parse(String text) {
        return TEXT.matcher(text)
                .results()
                .map(found -> new Shortfall(
                        new Gap(
                                new TopicPartition(found.group(1), Integer.parseInt(found.group(2))),
                                Long.parseLong(found.group(3)),
                                Long.parseLong(found.group(4))),
                        Integer.parseInt(found.group(5)),
                        Boolean.parseBoolean(found.group(6))))
                .toList();
    }

    String text() {
        return gap.partition().topic() + ":" + gap.partition().partition() + ":" + gap.from() + ":" + gap.end() + ":"
                + epoch + ":" + elected;
    }

    boolean isDisprovedBy(Logs logs, Duration timeout) {
        TopicPartition partition = gap.partition();
        End now = logs.ends(Set.of(partition), timeout).get(partition);
        if (now == null || now.offset() < gap.end() || now.epoch() < epoch) {
            return false;
        }
        // A log does not shrink under one leader, so that leader was stale if it has a successor.
        if (!elected) {
            return now.epoch() > epoch;
        }
        // A refill has that leader's epoch or a later one. Expiry removes the epochs with the records.
        Map<TopicPartition, End> original = Map.of(partition, new End(gap.end(), epoch - 1));
        return epoch > 0
                && logs.start(partition, timeout)
                        .filter(start -> start <= gap.from())
                        .isPresent()
                && logs.surviving(original, timeout).getOrDefault(partition, 0L) >= gap.end();
    }
}
