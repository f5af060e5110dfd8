package io.lodestone;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * Computes the class path of a project that depends on one of our artifacts, without running Maven.
 * It follows the poms' dependencies, parents, scopes and exclusions. Each library has the version
 * that is on this test's own class path.
 */
final class ArtifactClassPath {
  private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
  private static final Set<String> PASSED_ON = Set.of("", "compile", "runtime");

  private final Map<String, Artifact> artifacts = new HashMap<>();
  private final Map<Path, Element> parsed = new HashMap<>();

  /** A pom and its classes. An artifact with classifiers has several jars. */
  private record Artifact(Path pom, List<Path> classes) {}

  ArtifactClassPath() throws Exception {
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      addLibrary(Path.of(entry));
    }
    for (Element module : children(pom(CHECKOUT.resolve("pom.xml")), "modules", "module")) {
      Path folder = CHECKOUT.resolve(module.getTextContent());
      Path pom = folder.resolve("pom.xml");
      artifacts.put(
          key("io.lodestone", text(pom(pom), "artifactId")),
          new Artifact(pom, List.of(folder.resolve("target/classes"))));
    }
  }

  /** Adds a jar of the local repository, where it lies in {@code group/artifact/version}. */
  private void addLibrary(Path jar) throws Exception {
    Path version = jar.toAbsolutePath().getParent();
    if (version == null || version.getNameCount() < 2) {
      return;
    }
    String id = version.getParent().getFileName().toString();
    Path pom = version.resolve(id + "-" + version.getFileName() + ".pom");
    if (Files.exists(pom)) {
      artifacts
          .computeIfAbsent(
              key(inherited(pom, "groupId"), id), unused -> new Artifact(pom, new ArrayList<>()))
          .classes()
          .add(jar);
    }
  }

  /**
   * Returns the class path. Fails if this checkout does not build an artifact with these
   * coordinates.
   */
  String of(String groupId, String artifactId, String version) throws Exception {
    assertThat(artifacts).containsKey(key(groupId, artifactId));
    Artifact artifact = artifacts.get(key(groupId, artifactId));
    assertThat(inherited(artifact.pom(), "version")).isEqualTo(version);
    Set<Path> classes = new LinkedHashSet<>();
    collect(artifact, Set.of(), classes, new HashSet<>());
    return classes.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  private void collect(
      Artifact artifact, Set<String> excluded, Set<Path> classes, Set<List<Object>> visited)
      throws Exception {
    if (!visited.add(List.of(artifact, excluded))) {
      return;
    }
    classes.addAll(artifact.classes());
    for (Element dependency : dependencies(artifact.pom())) {
      String group = text(dependency, "groupId");
      String key =
          key(
              group.startsWith("${") ? inherited(artifact.pom(), "groupId") : group,
              text(dependency, "artifactId"));
      boolean passedOn =
          PASSED_ON.contains(text(dependency, "scope"))
              && !text(dependency, "optional").equals("true");
      if (passedOn && !excluded.contains(key) && artifacts.containsKey(key)) {
        Set<String> below = new HashSet<>(excluded);
        for (Element exclusion : children(dependency, "exclusions", "exclusion")) {
          below.add(key(text(exclusion, "groupId"), text(exclusion, "artifactId")));
        }
        collect(artifacts.get(key), below, classes, visited);
      }
    }
  }

  private List<Element> dependencies(Path pom) throws Exception {
    List<Element> all = new ArrayList<>(children(pom(pom), "dependencies", "dependency"));
    for (Element parent : children(pom(pom), "parent")) {
      all.addAll(dependencies(parentPom(pom, parent)));
    }
    return all;
  }

  private static Path parentPom(Path child, Element parent) {
    if (text(parent, "groupId").equals("io.lodestone")) {
      return CHECKOUT.resolve("pom.xml");
    }
    String id = text(parent, "artifactId");
    String version = text(parent, "version");
    Path inRepository =
        Path.of(
            text(parent, "groupId").replace('.', '/'), id, version, id + "-" + version + ".pom");
    return Stream.iterate(child, Objects::nonNull, Path::getParent)
        .map(folder -> folder.resolve(inRepository))
        .filter(Files::exists)
        .findFirst()
        .orElseThrow(() -> new AssertionError("the local repository lacks " + inRepository));
  }

  private String inherited(Path pom, String name) throws Exception {
    String own = text(pom(pom), name);
    return own.isEmpty() ? text(children(pom(pom), "parent").get(0), name) : own;
  }

  private Element pom(Path file) throws Exception {
    if (!parsed.containsKey(file)) {
      parsed.put(
          file,
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(file.toFile())
              .getDocumentElement());
    }
    return parsed.get(file);
  }

  private static String key(String groupId, String artifactId) {
    return groupId + ":" + artifactId;
  }

  private static String text(Element parent, String name) {
    return children(parent, name).stream()
        .map(child -> child.getTextContent().strip())
        .findFirst()
        .orElse("");
  }

  private static List<Element> children(Element parent, String list, String name) {
    return children(parent, list).stream()
        .flatMap(found -> children(found, name).stream())
        .toList();
  }

  private static List<Element> children(Element parent, String name) {
    return Stream.iterate(parent.getFirstChild(), Objects::nonNull, Node::getNextSibling)
        .filter(child -> child.getNodeName().equals(name))
        .map(Element.class::cast)
        .toList();
  }
}
