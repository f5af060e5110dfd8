package io.lodestone.operator.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.operator.access.ObjectValues.Source;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EtcdContainerTest extends PodFixture {
  private static final String MUTUAL_TLS =
      """
      args: ['--listen-client-urls=https://0.0.0.0:2379', --trusted-ca-file=/files/ca.crt,
      --cert-file=/files/server.pem, --key-file=/files/server-key.pem]""";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "env: [" + POD + ", {name: ETCD_NAME, value: $(POD)}]",
        "env: [" + POD + ", {name: ETCD_NAME, value: other}], command: [etcd, --name, $(POD)]",
        "command: [sh, -c, 'exec etcd --name ${HOSTNAME}']",
        "env: [" + POD + "], command: [sh, -c, 'if true; then etcd --debug --name \"$POD\"; fi']",
        "envFrom: [{prefix: ETCD_, configMapRef: {name: all}}]",
        "env: [{name: ETCD_NAME, valueFrom: {configMapKeyRef: {name: all, key: NAME}}}]",
        "args: [--name=ignored, --config-file=/files/etcd.yaml]"
      })
  void readsSetting(String fields) {
    files = "configMap: {name: all, items: [{key: file, path: etcd.yaml}]}";
    objects.put(Source.configMap("all"), Map.of("NAME", "kv-2", "file", "name: kv-2"));

    assertThat(pods(fields).etcd().setting("kv-2", "name")).contains("kv-2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "env: [{name: ETCD_NAME, value: $(POD)}, " + POD + "]",
        "env: [{name: ETCD_NAME, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]",
        "command: [sh, -c, 'HOSTNAME=$(hostname -f); etcd --name $HOSTNAME']",
        "command: [sh, -c, 'etcd --name a || etcd --name b']",
        "env: [{name: ETCD_NAME, value: a}], command: [sh, -c, 'export ETCD_NAME=`id`; etcd']",
        "args: [--name=ignored, --config-file=/files/generated.yaml]"
      })
  void doesNotGuessSetting(String fields) {
    assertThat(pods(fields).etcd().setting("kv-2", "name")).isEmpty();
  }

  @Test
  void expandsAnyEscapedTextToItself() {
    PodEnvironment environment = pods("env: [" + POD + "]").etcd().environment("kv-0");
    List<String> parts = List.of("$", "(", ")", "POD", "$(POD)", "\\", "{", " ");
    Random random = new Random(1);
    for (int run = 0; run < 1000; run++) {
      String text =
          random.ints(8, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
      assertThat(environment.expand(text.replace("$", "$$") + "$(POD)")).isEqualTo(text + "kv-0");
    }
  }

  @Test
  void boundsVariableThatKeepsDoubling() {
    String fields = "env: [{name: A, value: a}" + ", {name: A, value: $(A)$(A)}".repeat(40) + "]";

    assertThat(pods(fields).etcd().environment("kv-0").expand("$(A)")).hasSizeLessThan(200_000);
  }

  @Test
  void namesUnreadableSourceUnlessOptional() {
    String fields = "envFrom: [{secretRef: {name: a, optional: true}}, {configMapRef: {name: b}}]";

    assertThatThrownBy(pods(fields).etcd()::requireReadable).hasMessageEndingWith("ConfigMap b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          env: [{name: ETCD_ROOT_PASSWORD, valueFrom: {secretKeyRef: {name: kv, key: word}}}] | word
          env: [{name: ETCD_ROOT_PASSWORD_FILE, value: /files/word}]                          | word
          envFrom: [{secretRef: {name: kv}}]                                                  | ETCD_ROOT_PASSWORD
          """)
  void findsRootPassword(String fields, String key) {
    files = "projected: {sources: [{secret: {name: other}}, {secret: {name: kv}}]}";
    objects.put(Source.secret("kv"), Map.of(key, "hidden"));

    assertThat(pods(fields).etcd().rootPassword()).contains(new SecretEntry("kv", key));
  }

  @Test
  void prefersRootCertificateToThatOfMembers() {
    files = "secret: {secretName: certs}";
    assertThat(ClusterCredentials.tlsFilesOf(pods(MUTUAL_TLS)))
        .containsEntry("key", new SecretEntry("certs", "server-key.pem"));

    objects.put(Source.secret("kv-root-client-certs"), Map.of("tls.key", "hidden"));

    assertThat(ClusterCredentials.tlsFilesOf(pods(MUTUAL_TLS)))
        .containsEntry("cacert", new SecretEntry("certs", "ca.crt"))
        .containsEntry("key", new SecretEntry("kv-root-client-certs", "tls.key"));
  }

  @Test
  void refusesTlsFilesOutsideOfSecrets() {
    assertThatThrownBy(() -> ClusterCredentials.tlsFilesOf(pods(MUTUAL_TLS)))
        .hasMessageContaining("/files/ca.crt is not from a Secret");
  }

  @Test
  void knowsUserOfBitnamiImageUnlessPlatformAssignsOne() {
    String chart = "env: [" + BITNAMI + "]";

    assertThat(pods(chart).etcd().user()).contains(1001L);
    assertThat(pods(chart + ", securityContext: {runAsUser: 7}").etcd().user()).contains(7L);
    assertThat(pods(chart + ", securityContext: {runAsNonRoot: true}").etcd().user()).isEmpty();
  }

  @Test
  void restatesFlagsAsVariablesForEveryPod() {
    String fields =
        "env: [" + POD + "], command: [sh, -ec, 'etcd --name $HOSTNAME --data-dir=/data/$(POD)']";

    assertThat(pods(fields).etcd().settingsAsVariables())
        .map(one -> one.getName() + (one.getValue() == null ? "" : "=" + one.getValue()))
        .containsExactly("POD", "HOSTNAME", "ETCD_DATA_DIR=/data/$(POD)", "ETCD_NAME=$(HOSTNAME)");
    assertThatThrownBy(pods("command: [sh, -c, 'etcd --name $(id)']").etcd()::settingsAsVariables)
        .hasMessageContaining("computes --name");
  }
}
