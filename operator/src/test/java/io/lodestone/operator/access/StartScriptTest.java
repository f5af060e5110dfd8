package io.lodestone.operator.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.operator.access.ObjectValues.Source;
import io.lodestone.operator.crd.ConditionException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class StartScriptTest extends PodFixture {
  @Test
  void refusesDisasterRecoveryOfSeveralMembers() {
    objects.put(Source.configMap("extra"), Map.of("ETCD_DISASTER_RECOVERY", "True"));
    StartScript script = new StartScript(pods("envFrom: [{configMapRef: {name: extra}}]"));

    assertThatThrownBy(() -> script.requireSafeFullRestart(3)).hasMessageContaining("erase");
    assertThatCode(() -> script.requireSafeFullRestart(1)).doesNotThrowAnyException();
  }

  @Test
  void refusesOtherMemberCountThanRelease() {
    MemberPods pods =
        pods("env: [" + BITNAMI + ", {name: ETCD_INITIAL_CLUSTER, value: 'a=u,b=v'}]");

    assertThatThrownBy(() -> new StartScript(pods).requireMemberCount(3))
        .hasMessageContaining("replicaCount 2");
  }

  @Test
  void namesHelmValuesForHookAndProbe() {
    StartScript script =
        new StartScript(
            pods(
                "env: ["
                    + BITNAMI
                    + "], "
                    + """
            lifecycle: {preStop: {exec: {command: [/opt/bitnami/scripts/etcd/prestop.sh]}}},
            livenessProbe: {exec: {command: [/opt/bitnami/scripts/etcd/healthcheck.sh]}}"""));

    assertThat(script.warnings())
        .singleElement()
        .asString()
        .contains("--set removeMemberOnContainerTermination=false");
    assertThat(script.fenceRisk().orElseThrow().hint()).contains("livenessProbe.enabled=false");
  }

  @ParameterizedTest
  @ValueSource(strings = {"docker.io/bitnami/etcd:3.5.9", "mirror/etcd", "notmilvusdb/etcd"})
  void refusesHookThatRemovesMembers(String image) {
    assertThatThrownBy(() -> withHook(image).requireSafeFullRestart(3))
        .isInstanceOfSatisfying(
            ConditionException.class,
            e -> assertThat(e.hint()).contains("--set removeMemberOnContainerTermination=false"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"docker.io/milvusdb/etcd:3.5.25-r1", "milvusdb/etcd@sha256:00"})
  void acceptsEmptyHookOfMilvus(String image) {
    assertThatCode(() -> withHook(image).requireSafeFullRestart(3)).doesNotThrowAnyException();
    assertThat(withHook(image).warnings()).isEmpty();
  }

  private StartScript withHook(String image) {
    return new StartScript(
        pods(
            "image: '"
                + image
                + "', env: ["
                + BITNAMI
                + "], lifecycle: {preStop: {exec: {command: [/opt/bitnami/scripts/etcd/prestop.sh]}}}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "command: [/usr/local/bin/etcd]",
        "command: [sh, -c, 'exec etcd --name a']",
        "image: 'quay.io/coreos/etcd:v3.5.30'",
        "image: mirror/renamed, env: [" + BITNAMI + "]"
      })
  void acceptsKnownStart(String fields) {
    assertThat(new StartScript(pods(fields)).warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "command: [/scripts/setup.sh], env: [" + BITNAMI + "] | '/scripts/setup.sh'",
        "command: [sh, -c, 'login hidden; etcd'] | 'sh -c'",
        "image: own/etcd | the image own/etcd",
        "command: [etcd], lifecycle: {preStop: {exec: {command: [leave]}}} | preStop hook"
      })
  void namesUnknownScript(String fields, String name) {
    assertThat(new StartScript(pods(fields)).warnings())
        .singleElement()
        .asString()
        .contains(name)
        .doesNotContain("hidden");
  }
}
