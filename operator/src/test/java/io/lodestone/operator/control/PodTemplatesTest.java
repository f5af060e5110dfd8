package io.lodestone.operator.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.lodestone.operator.access.SecretEntry;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file of {@code --pod-template}, and the pods that are made of it. */
final class PodTemplatesTest {
  @TempDir Path folder;

  @Test
  void whatUsersHaveWrittenStaysTextInArguments() throws IOException {
    PodTemplates templates = read("\uFEFFspec:\r\n  containers: [{name: a, image: b}]\r\n");
    List<SecretEntry> secrets =
        List.of(new SecretEntry("root", "password"), new SecretEntry("root", "password"));

    PodTemplateSpec pod = templates.running(List.of("--user=$(POD_NAME)"), Map.of(), secrets);

    assertThat(PodTemplates.container(pod).getArgs()).containsExactly("--user=$$(POD_NAME)");
    assertThat(pod.getSpec().getVolumes().get(0).getProjected().getSources()).hasSize(1);
    assertThat(templates.running(List.of(), Map.of(), List.of()).getSpec().getVolumes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "text",
        "[a]",
        "spec: {containers: []}",
        "spec: {containers: [{name: a}]}",
        "spec: {containers: yes}",
        "spec: {"
      })
  void aFileThatIsNoTemplateIsNamed(String content) {
    assertThatThrownBy(() -> read(content))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("pod.yaml");
  }

  private PodTemplates read(String content) throws IOException {
    return PodTemplates.read(Files.writeString(folder.resolve("pod.yaml"), content));
  }
}
