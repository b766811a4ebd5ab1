package io.outboxcdc.it.architecture;

import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** JUnit adds a method's tags to those of its class, and the earliest tier wins. Any other tier tag would mislead. */
class TestTiersTest {

    private static final List<String> TIERS = List.of("smoke", "ci", "full");
    private static final Pattern TAG = Pattern.compile("(?m)^( *)@Tag\\(\"(smoke|ci|full)\"\\)");

    @Test
    void everyTestIsInTheTierThatItsNearestTagNames() throws IOException {
        List<String> ambiguous = new ArrayList<>();
        for (String folder : List.of(
                "src/test", "../integration-tests/spring-boot-tests/src/test", "../demo/local-stack/src/test")) {
            for (File file : FileUtils.listFiles(new File(folder), new String[] {"java"}, true)) {
                if (isAmbiguous(Files.readString(file.toPath()))) {
                    ambiguous.add(file.getName());
                }
            }
        }

        assertThat(ambiguous)
                .as("Use one tier tag per declaration, and give a class the latest tier of its methods")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"full, ci, alone, false", "ci, full, alone, true", "full, ci, smoke, true"})
    void aTagWithoutEffectIsDetected(String ofClass, String first, String second, boolean ambiguous) {
        String source = "@Tag(\"%s\")\n\n @Tag(\"%s\")\n @Tag(\"%s\")".formatted(ofClass, first, second);

        assertThat(isAmbiguous(source)).isEqualTo(ambiguous);
    }

    private static boolean isAmbiguous(String source) {
        int classTier = TIERS.size();
        for (String declaration : source.split("\n\n|\\{\n", -1)) {
            Matcher tag = TAG.matcher(declaration);
            if (tag.find()) {
                int tier = TIERS.indexOf(tag.group(2));
                if (tag.group(1).isEmpty()) {
                    classTier = tier;
                }
                if (tier > classTier || tag.find()) {
                    return true;
                }
            }
        }
        return false;
    }
}
