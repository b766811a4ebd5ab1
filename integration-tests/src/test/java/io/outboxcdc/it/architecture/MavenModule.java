package io.outboxcdc.it.architecture;

import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;

/** A module of the build, as its POM describes it. */
record MavenModule(String folder) {

    private static final Path HOME = Path.of("..");

    static List<MavenModule> all() {
        return new MavenModule(".")
                .select("//modules/module").stream().map(MavenModule::new).toList();
    }

    /** A nested module is a part of the module in whose folder it is. */
    String topFolder() {
        return Path.of(folder).getName(0).toString();
    }

    Path classes() {
        return HOME.resolve(folder).resolve("target/classes");
    }

    String artifactId() {
        return select("/project/artifactId").get(0);
    }

    /** The artifact ids of the modules that its production code uses. */
    List<String> dependencies() {
        return select("/project/dependencies/dependency[groupId='io.outboxcdc' and not(scope='test')]/artifactId");
    }

    private List<String> select(String expression) {
        try {
            Document pom = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(HOME.resolve(folder).resolve("pom.xml").toFile());
            NodeList nodes =
                    (NodeList) XPathFactory.newInstance().newXPath().evaluate(expression, pom, XPathConstants.NODESET);
            return IntStream.range(0, nodes.getLength())
                    .mapToObj(index -> nodes.item(index).getTextContent())
                    .toList();
        } catch (IOException | ParserConfigurationException | SAXException | XPathExpressionException e) {
            throw new IllegalStateException("Cannot read the POM of " + folder, e);
        }
    }
}
