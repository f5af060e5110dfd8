package io.lodestone.junit5;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** What a project gets that names this module as a dependency. */
final class ArtifactTest {
  private static final List<String> NOT_PASSED_ON = List.of("provided", "test");

  private static Document pom(String path) throws Exception {
    return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File(path));
  }

  private static String text(Element parent, String name) {
    NodeList found = parent.getElementsByTagName(name);
    return found.getLength() == 0 ? "" : found.item(0).getTextContent();
  }

  /** A second JUnit keeps the project's own tests from running, without a word. */
  @Test
  void noJUnitComesWithIt() throws Exception {
    NodeList dependencies = pom("pom.xml").getElementsByTagName("dependency");
    List<String> scopes = new ArrayList<>();
    for (int i = 0; i < dependencies.getLength(); i++) {
      Element dependency = (Element) dependencies.item(i);
      if (text(dependency, "groupId").startsWith("org.junit")) {
        scopes.add(text(dependency, "scope"));
      }
    }
    assertThat(scopes).isNotEmpty().allMatch(NOT_PASSED_ON::contains);
  }

  @Test
  void theCoordinatesInTheDocumentsAreItsOwn() throws Exception {
    Element project = pom("pom.xml").getDocumentElement();
    assertThat(Files.readString(Path.of("..", "..", "docs", "guides", "embedded.md")))
        .contains("<groupId>" + text(project, "groupId") + "</groupId>")
        .contains("<version>" + text(project, "version") + "</version>")
        .contains("lodestone-junit5");
  }
}
