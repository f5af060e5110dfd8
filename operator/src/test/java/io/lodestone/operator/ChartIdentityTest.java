package io.lodestone.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.sandbox.ProgramRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only renders the chart. */
@Tag("slow")
@Tag("ci")
@EnabledIf("io.lodestone.operator.ControlPlane#isPossible")
final class ChartIdentityTest {
  /** The variable belongs to two containers: the operator's, and that of its workers. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 | workloadIdentity: {namespaces: [shop]}
          0 | workloadIdentity: {gke: true}
          2 | workloadIdentity: {namespaces: [shop], gke: true}
          2 | workloadIdentity: {namespaces: [shop], operatorAccountAnnotations: {iam.gke.io/gcp-service-account: a}}
          2 | workloadIdentity: {namespaces: [shop], jobAccountAnnotations: {iam.gke.io/gcp-service-account: a}}
          2 | {workloadIdentity: {namespaces: [shop], gke: true}, env: [{name: GCE_METADATA_HOST, value: own}]}
          """)
  void namesMetadataServerOnlyForGkeIdentity(int containers, String values, @TempDir Path folder)
      throws Exception {
    String rendered =
        ProgramRunner.run(
            List.of(
                ProgramFolders.find("node-tools", "bin", "helm").orElseThrow().toString(),
                "template",
                "chart",
                "--kube-version=1.34.0",
                "--values=" + Files.writeString(folder.resolve("values.yaml"), values)));

    assertThat(Pattern.compile("GCE_METADATA_HOST").matcher(rendered).results())
        .hasSize(containers);
  }
}
