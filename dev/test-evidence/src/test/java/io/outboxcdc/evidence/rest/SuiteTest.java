package io.outboxcdc.evidence.rest;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;

import static org.assertj.core.api.Assertions.assertThat;

class SuiteTest {

    private static final Path HOME = Path.of("../..");

    @ParameterizedTest
    @ValueSource(strings = {"integration-tests", "dev/local-stack", "dev/spring-boot-tests"})
    void aModuleGetsTheSameVariablesAsUnderMaven(String name) throws Exception {
        Path module = HOME.resolve(name);

        Suite suite = new Suite(module, "", Suite.OMITTED_BY_CI, List.of());

        assertThat(suite.environment()).isEqualTo(variablesIn(module.resolve("pom.xml")));
    }

    private static Map<String, String> variablesIn(Path pom) throws Exception {
        Node project = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
        NodeList nodes = (NodeList) XPathFactory.newInstance()
                .newXPath()
                .evaluate("//environmentVariables/*", project, XPathConstants.NODESET);
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < nodes.getLength(); i++) {
            variables.put(nodes.item(i).getNodeName(), nodes.item(i).getTextContent());
        }
        return variables;
    }
}
