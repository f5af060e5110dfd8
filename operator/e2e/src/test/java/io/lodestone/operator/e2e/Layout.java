package io.lodestone.operator.e2e;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A way in which a Helm chart runs etcd. {@code -Dlodestone.chart.CHART_12=FOLDER} and {@code
 * -Dlodestone.values.CHART_12=FILE} put another chart in place of ours.
 */
@NullMarked
enum Layout {
  /** With a password and JWT. */
  CHART_12("scripted-etcd", "behavior=12"),
  /** Without a login. As under Milvus, no hook removes members. */
  CHART_8(
      "scripted-etcd",
      "behavior=8,removeMemberOnContainerTermination=false,auth.rbac.create=false,auth.token.enabled=false"),
  MUTUAL_TLS("tls-etcd", "replicaCount=3");

  private final String chart;
  private final String values;

  Layout(String chart, String values) {
    this.chart = chart;
    this.values = values;
  }

  /** Returns Helm's arguments for the chart and its values. */
  Stream<String> helmArguments() {
    return Stream.of(
        System.getProperty("lodestone.chart." + name(), KubernetesNode.resource(chart).toString()),
        Optional.ofNullable(System.getProperty("lodestone.values." + name()))
            .map(file -> "--values=" + file)
            .orElse("--set=" + values));
  }

  boolean hasStartScript() {
    return this != MUTUAL_TLS;
  }
}
