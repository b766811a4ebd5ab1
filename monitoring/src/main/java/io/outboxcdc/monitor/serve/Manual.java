package io.outboxcdc.monitor.serve;

import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Serves the manual, and the scripts and configurations that it links to, from the monitor's jar under their project paths. An
 * alert's runbook link therefore works without access to another host.
 */
public final class Manual {

    /** The runbook's path, relative to the monitor's URL. Each alert rule has a section there. */
    public static final String RUNBOOK = "docs/how-to/react-to-a-slot-alert.md";

    private static final Pattern PATH =
            Pattern.compile("/(docs|sql|connector-configs)(/[a-z-]+)?/[A-Za-z0-9_-]+\\.[a-z]+");
    private static final String MARKDOWN = ".md";
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    private static final Parser PARSER = Parser.builder().extensions(EXTENSIONS).build();
    private static final HtmlRenderer RENDERER =
            HtmlRenderer.builder().extensions(EXTENSIONS).build();

    private Manual() {}

    /** The page of this path as HTML; empty when there is none. */
    static Optional<String> at(String path) {
        if (!exists(path)) {
            return exists(path + "/") ? Optional.of(redirectToFolder(path)) : Optional.empty();
        }
        String name = fileName(path);
        String text = PageFile.text("manual" + name);
        String markdown = name.endsWith(MARKDOWN) ? text : asMarkdown(path, text);
        return Optional.of(html(path, markdown));
    }

    /** Relative links need the slash. Only the name of a folder that exists gets here, so it needs no escaping. */
    private static String redirectToFolder(String path) {
        String folder = path.substring(path.lastIndexOf('/') + 1);
        return "<!doctype html>\n<meta http-equiv=\"refresh\" content=\"0; url=" + folder + "/\">\n";
    }

    private static String fileName(String path) {
        return path.endsWith("/") ? path + "README" + MARKDOWN : path;
    }

    private static boolean exists(String path) {
        String name = fileName(path);
        return PATH.matcher(name).matches() && Manual.class.getResource("manual" + name) != null;
    }

    private static String asMarkdown(String path, String code) {
        String fence = "~".repeat(40);
        return "# " + path.substring(1) + "\n\n" + fence + "\n" + code + "\n" + fence + "\n";
    }

    /** Embeds the pictures, and turns links to files that the jar lacks, such as the contributing guide, into plain text. */
    private static Node selfContained(String path, Node document) {
        URI base = URI.create(path);
        document.accept(new AbstractVisitor() {
            @Override
            public void visit(Link link) {
                URI target = base.resolve(link.getDestination());
                if (target.isAbsolute() || exists(target.getPath())) {
                    return;
                }
                replaceByText(link);
            }

            @Override
            public void visit(Image image) {
                URI target = base.resolve(image.getDestination());
                if (!target.isAbsolute() && target.getPath().endsWith(".svg") && exists(target.getPath())) {
                    byte[] picture = PageFile.text("manual" + target.getPath()).getBytes(StandardCharsets.UTF_8);
                    image.setDestination(
                            "data:image/svg+xml;base64," + Base64.getEncoder().encodeToString(picture));
                } else {
                    replaceByText(image);
                }
            }
        });
        return document;
    }

    private static void replaceByText(Node node) {
        for (Node text = node.getFirstChild(); text != null; text = node.getFirstChild()) {
            node.insertBefore(text);
        }
        node.unlink();
    }

    private static String html(String path, String markdown) {
        String title = markdown.lines().findFirst().orElse("").replaceFirst("^#\\s*", "");
        String root = "../".repeat(path.split("/", -1).length - 2);
        return """
                <!doctype html>
                <html lang="en">
                <head>
                <meta charset="utf-8">
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <meta name="color-scheme" content="light dark">
                <title>%1$s</title>
                <link rel="icon" href="data:,">
                <link rel="stylesheet" href="/page.css">
                </head>
                <body class="manual">
                <nav><a href="%2$s">Slot monitor</a> · <a href="%2$sdocs/">Manual</a></nav>
                <main>
                %3$s</main>
                </body>
                </html>
                """.formatted(title, root, RENDERER.render(selfContained(path, PARSER.parse(markdown))));
    }
}
