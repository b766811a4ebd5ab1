package io.outboxcdc.client.outbox;

import io.outboxcdc.client.outbox.internal.StorableText;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** The loops that scan every payload agree with the slower patterns that define them. */
class TextScansTest {

    @Test
    void anUnpairedSurrogateIsFoundAnywhere() {
        Pattern unpaired = Pattern.compile("\\p{Cs}");

        assertThat(texts("a", "\ud83d", "\ude00"))
                .allMatch(text -> StorableText.problem(text).isPresent()
                        == unpaired.matcher(text).find());
    }

    @Test
    void anEscapeThatByteaDecodesIsFoundAnywhere() {
        Pattern decoded = Pattern.compile("\\\\[\\\\0-7]|^\\\\x");

        assertThat(texts("\\", "/", "0", "7", "8", "x"))
                .allMatch(text ->
                        RowWriter.changesAsBytes(text) == decoded.matcher(text).find());
    }

    /** Every text of up to four of these characters. */
    private static List<String> texts(String... characters) {
        List<String> texts = new ArrayList<>(List.of(""));
        for (int i = 0; texts.get(i).length() < 4; i++) {
            for (String character : characters) {
                texts.add(texts.get(i) + character);
            }
        }
        return texts;
    }
}
