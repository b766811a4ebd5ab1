package io.outboxcdc.evidence.rest;

import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;

/** What a module gives Failsafe, as {@code mvn help:effective-pom} has written it. */
record EffectivePom(Node project) {

    /** A module without integration tests only manages the plugin. One that declares it has the merged settings in both places. */
    private static final String FAILSAFE = "(build//plugin[artifactId='maven-failsafe-plugin'])[last()]/configuration/";

    static List<EffectivePom> read(Path file) throws IOException {
        try {
            Node all = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile());
            return nodes(all, "projects/project").stream()
                    .map(EffectivePom::new)
                    .toList();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(file + " is not the output of help:effective-pom.", e);
        }
    }

    Path module() {
        return Path.of(text("build/directory")).resolve("..").normalize();
    }

    String property(String name) {
        return text("properties/" + name);
    }

    List<String> jvmOptions() {
        List<String> options = new ArrayList<>(List.of(property("argLine").split(" ", -1)));
        children("systemPropertyVariables").forEach((name, value) -> options.add("-D" + name + "=" + value));
        return options;
    }

    Map<String, String> environment() {
        return children("environmentVariables");
    }

    private Map<String, String> children(String setting) {
        Map<String, String> values = new LinkedHashMap<>();
        nodes(project, FAILSAFE + setting + "/*")
                .forEach(node -> values.put(node.getNodeName(), node.getTextContent()));
        return values;
    }

    private String text(String path) {
        return nodes(project, path).stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("An effective POM has no " + path + "."))
                .getTextContent();
    }

    private static List<Node> nodes(Node parent, String path) {
        try {
            NodeList found =
                    (NodeList) XPathFactory.newInstance().newXPath().evaluate(path, parent, XPathConstants.NODESET);
            return IntStream.range(0, found.getLength()).mapToObj(found::item).toList();
        } catch (XPathExpressionException e) {
            throw new IllegalArgumentException("Invalid XPath: " + path, e);
        }
    }
}
