package io.lodestone.operator.crd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The custom resources in the manual and its examples have only fields that the operator knows. */
final class DocumentedResourcesTest {
  private static final Pattern BORDER = Pattern.compile("(?m)^(```\\w*|---)$");
  private static final List<Class<? extends HasMetadata>> TYPES =
      List.of(
          ClusterResource.class,
          BackupResource.class,
          RestoreResource.class,
          ReplicaResource.class,
          MigrationResource.class);

  static List<String> resources() throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("..", "docs"))) {
      for (Path file : files.filter(any -> any.toString().matches(".*\\.(md|yaml)")).toList()) {
        BORDER
            .splitAsStream(Files.readString(file))
            .filter(text -> text.contains("apiVersion: lodestone.io/"))
            .forEach(found::add);
      }
    }
    return found;
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("resources")
  void everyFieldIsKnown(String yaml) throws IOException {
    assertThat(read(yaml).getMetadata().getName()).as(yaml).isNotBlank();
  }

  @Test
  void anUnknownFieldWouldBeNoticed() throws IOException {
    String wrong = resources().get(0).replace("\nspec:\n", "\nspec:\n  mistyped: 1\n");

    assertThatThrownBy(() -> read(wrong)).hasMessageContaining("mistyped");
  }

  private static HasMetadata read(String yaml) throws IOException {
    JsonNode document = new KubernetesSerialization().unmarshal(yaml, JsonNode.class);
    Class<? extends HasMetadata> type =
        TYPES.stream()
            .filter(known -> HasMetadata.getKind(known).equals(document.path("kind").asText()))
            .findFirst()
            .orElseThrow();
    return ResourceJson.mapper()
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .treeToValue(document, type);
  }
}
