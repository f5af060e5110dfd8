package io.lodestone.operator.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ManagerMarksTest {
  @Test
  void countsHelmAsAutomaticOnlyUnderAnotherTool() {
    ObjectMeta set =
        new ObjectMetaBuilder().addToLabels("app.kubernetes.io/managed-by", "Helm").build();
    assertThat(ManagerMarks.firstAutomatic(set)).as("rendered, as by Argo CD").isPresent();

    set.setAnnotations(Map.of("meta.helm.sh/release-name", "kv"));
    assertThat(ManagerMarks.firstAutomatic(set)).isEmpty();

    set.getLabels().put("helm.toolkit.fluxcd.io/name", "kv");
    assertThat(ManagerMarks.firstAutomatic(set)).contains("helm.toolkit.fluxcd.io/name=kv");
  }
}
