package io.outboxcdc.monitor.serve;

import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks the whole repository's links into the manual. It lives here because this module renders Markdown. */
class DocumentationLinksTest {

    private static final Path HOME = Path.of("..").toAbsolutePath().normalize();
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    private static final Pattern LINK = Pattern.compile("<(?:a href|img src)=\"([^\"]+)\"");
    private static final Pattern POINTER =
            Pattern.compile("(?<!\"/|\\w/)\\b(?:(?:docs|sql)/[\\w/-]+\\.md(?:#[\\w-]+)?|docs/decisions/\\d+)");
    private static final String SOURCES = "(?!.*\\.(md|png|zip|jar|gz|log)$).*";

    /** An anchor that is appended to a page's name cannot be followed. */
    private static final Pattern SPLIT_POINTER =
            Pattern.compile("(?:\\+|\\|\\|)\\s*[\"']#(?!token=)[a-z0-9]|%s#[a-z]+-");

    private final Map<Path, String> rendered = new HashMap<>();

    @Test
    void everyLinkAndAnchorInMarkdownResolves() throws IOException {
        assertThat(files(HOME, ".*\\.md")).contains(HOME.resolve(Manual.RUNBOOK));
        assertThat(brokenLinks(HOME)).isEmpty();
    }

    @Test
    void everyPageThatCodeOrConfigurationNamesExists() throws IOException {
        assertThat(brokenPointers(HOME)).isEmpty();
    }

    @Test
    void noProgramAppendsAnAnchorToAPage() throws IOException {
        assertThat(splitPointers(HOME)).isEmpty();
    }

    @Test
    void aPointerIsFollowedInAnyFile(@TempDir Path home) throws IOException {
        for (String name : List.of(".env", "a.csv", "a.service", "script")) {
            Files.writeString(home.resolve(name), "# See " + Manual.RUNBOOK);
        }
        Files.writeString(home.resolve("A.java"), "String link = PAGE\n + \"#a-b\";");

        assertThat(brokenPointers(home)).hasSize(4);
        assertThat(splitPointers(home)).containsExactly(Path.of("A.java"));
    }

    /** Users' own alert rules link to these sections of the runbook, in a checkout or in the monitor. */
    @Test
    void everyRunbookLinkOfTheLastReleaseResolvesInTheRepositoryAndInTheMonitor() throws IOException {
        List<String> printed =
                Files.readAllLines(Path.of("src/test/resources/io/outboxcdc/monitor/serve/printed-links.txt"));
        List<String> broken = new ArrayList<>();
        for (String text : printed) {
            URI link = URI.create(text);
            boolean served = Manual.at("/" + link.getPath())
                    .filter(page -> link.getFragment() == null || page.contains("id=\"" + link.getFragment() + "\""))
                    .isPresent();
            if (!served || !resolves(HOME.resolve("README.md"), link)) {
                broken.add(text);
            }
        }

        assertThat(printed).contains(Manual.RUNBOOK + "#outboxslotlost");
        assertThat(broken).isEmpty();
    }

    @Test
    void missingPagesAnchorsAndImagesAreReported(@TempDir Path home) throws IOException {
        Files.writeString(home.resolve("a.md"), "# A `b`\n[ok](#a-b) [x](#c) [x](b.md) ![x](c.png) `[code](d.md)`");
        Files.writeString(home.resolve("a.sql"), "-- See " + Manual.RUNBOOK + ".");

        assertThat(brokenLinks(home)).containsExactly("a.md -> #c", "a.md -> b.md", "a.md -> c.png");
        assertThat(brokenPointers(home)).containsExactly("a.sql -> " + Manual.RUNBOOK);
    }

    private List<String> brokenLinks(Path home) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : files(home, ".*\\.md")) {
            Matcher link = LINK.matcher(html(page));
            while (link.find()) {
                if (!resolves(page, URI.create(link.group(1)))) {
                    broken.add(home.relativize(page) + " -> " + link.group(1));
                }
            }
        }
        return broken;
    }

    private List<String> brokenPointers(Path home) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path source : files(home, SOURCES)) {
            Matcher pointer = POINTER.matcher(Files.readString(source, StandardCharsets.ISO_8859_1));
            while (pointer.find()) {
                if (!resolves(home.resolve("README.md"), URI.create(pointer.group()))) {
                    broken.add(home.relativize(source) + " -> " + pointer.group());
                }
            }
        }
        return broken;
    }

    private static List<Path> splitPointers(Path home) throws IOException {
        List<Path> split = new ArrayList<>();
        for (Path source : files(home, SOURCES)) {
            Path name = home.relativize(source);
            if (!name.toString().contains("src/test/")
                    && SPLIT_POINTER
                            .matcher(Files.readString(source, StandardCharsets.ISO_8859_1))
                            .find()) {
                split.add(name);
            }
        }
        return split;
    }

    private boolean resolves(Path page, URI link) throws IOException {
        if (link.isAbsolute()) {
            return true;
        }
        Path target = link.getPath().isEmpty()
                ? page
                : page.resolveSibling(link.getPath()).normalize();
        return Files.exists(target)
                && (link.getFragment() == null || html(target).contains("id=\"" + link.getFragment() + "\""));
    }

    private String html(Path page) throws IOException {
        String html = rendered.get(page);
        if (html == null) {
            Parser parser = Parser.builder().extensions(EXTENSIONS).build();
            html = HtmlRenderer.builder().extensions(EXTENSIONS).build().render(parser.parse(Files.readString(page)));
            rendered.put(page, html);
        }
        return html;
    }

    private static List<Path> files(Path folder, String names) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry :
                    entries.filter(DocumentationLinksTest::isCurrentSource).toList()) {
                if (Files.isDirectory(entry)) {
                    found.addAll(files(entry, names));
                } else if (entry.getFileName().toString().matches(names)) {
                    found.add(entry);
                }
            }
        }
        return found;
    }

    /** Test fixtures name pages of earlier releases on purpose. Other hidden entries belong to git and to editors. */
    private static boolean isCurrentSource(Path entry) {
        return !entry.getFileName().toString().matches("\\.(?!(ci|env|github)$).*|target")
                && !entry.endsWith("src/test/resources");
    }
}
