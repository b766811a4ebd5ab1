package io.outboxcdc.it.compat;

import org.apache.commons.io.FileUtils;

import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** The signatures of classes that cannot be loaded here, because the application provides their dependencies. */
final class JavapSignatures {

    private JavapSignatures() {}

    static Stream<String> of(Path classes) {
        return FileUtils.listFiles(classes.toFile(), new String[] {"class"}, true).stream()
                .flatMap(JavapSignatures::ofClass)
                .map(line ->
                        line.replaceAll("io\\.outboxcdc\\.|java\\.(lang|util)\\.|public |final |synchronized |;", ""));
    }

    private static Stream<String> ofClass(File file) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        // Without -cp, each call opens every jar of this JVM's class path.
        assertThat(ToolProvider.findFirst("javap")
                        .orElseThrow()
                        .run(out, out, "-protected", "-cp", file.getParent(), file.getPath()))
                .as("%s", text)
                .isZero();
        return Pattern.compile("(?m)^public .*?(?:class|interface) ([\\w.$]+)")
                .matcher(text.toString())
                .results()
                .filter(type -> !type.group(1).contains(".internal."))
                .flatMap(type -> Stream.concat(
                        Stream.of(type.group()),
                        text.toString()
                                .lines()
                                .filter(line -> line.endsWith(";"))
                                .map(member -> type.group(1) + " " + member.strip())));
    }
}
