package io.outboxcdc.monitor.serve;

import io.outboxcdc.service.Answer;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;

/** The page's files, all of them in the monitor's jar, so that the page needs no other host. */
final class PageFile {

    private static final String CHARTS = "/META-INF/resources/webjars/uplot/"
            + properties("/META-INF/maven/org.webjars.npm/uplot/pom.properties").getProperty("version");

    /** The resources by request path. */
    private static final Map<String, String> FILES = Map.of(
            "/",
            "index.html",
            "/page.css",
            "page.css",
            "/page.js",
            "page.js",
            "/charts.js",
            "charts.js",
            "/lists.js",
            "lists.js",
            "/wal.js",
            "wal.js",
            "/overview.js",
            "overview.js",
            "/uPlot.js",
            CHARTS + "/dist/uPlot.iife.min.js",
            "/uPlot.css",
            CHARTS + "/dist/uPlot.min.css");

    private PageFile() {}

    static Optional<Answer> at(String path) {
        String type = path.endsWith(".js") ? "javascript" : path.endsWith(".css") ? "css" : "html";
        return Optional.ofNullable(FILES.get(path))
                .map(name -> Answer.ok("text/" + type + "; charset=utf-8", text(name)));
    }

    static String text(String resource) {
        try (InputStream stream = PageFile.class.getResourceAsStream(resource)) {
            return new String(Objects.requireNonNull(stream, resource).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + resource + " from the monitor's jar", e);
        }
    }

    private static Properties properties(String resource) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text(resource)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties;
    }
}
