package io.outboxcdc.client.inbox;

import java.util.regex.Pattern;

/**
 * What identifies an event. A generated UUID does so on any topic, so a copy or a rerouted replay is a duplicate. Other ids, such as
 * those of a sequence, can recur in another service, and identify an event only together with its topic and key.
 *
 * @param topic empty if the id is enough
 * @param lane the topic, a slash, and the hash of topic and key; empty if the id is enough
 */
record Claim(String id, String topic, String lane) {

    /** The versions that are random or based on time. Name-based UUIDs recur with their names. */
    private static final Pattern GENERATED_UUID = Pattern.compile(
            "\\p{XDigit}{8}-\\p{XDigit}{4}-[1467]\\p{XDigit}{3}-[89abAB]\\p{XDigit}{3}-\\p{XDigit}{12}");

    static Claim of(InboxMessage message) {
        return GENERATED_UUID.matcher(message.id()).matches()
                ? new Claim(message.id(), "", "")
                : new Claim(message.id(), message.topic(), message.topic() + "/" + message.lane());
    }
}
