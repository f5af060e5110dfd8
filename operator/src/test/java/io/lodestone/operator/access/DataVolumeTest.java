package io.lodestone.operator.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdClusterSpec;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The data directory is found in StatefulSets as people write them, or its absence is named. */
final class DataVolumeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          args: [--data-dir=/data]                                     | ``
          args: [--name, a, --data-dir, /data/etcd/]                   | etcd
          command: [sh, -c, 'exec etcd -data-dir "/data/x" --name a']  | x
          env: [{name: ETCD_DATA_DIR, value: /data/y}]                 | y
          args: ['--data-dir=/data/$(P).etcd'], env: [{name: P, valueFrom: {fieldRef: {fieldPath: metadata.name}}}] | etcd-2.etcd
          """)
  void itIsFound(String container, String relative) {
    DataVolume volume = DataVolume.of(pods(container), Optional.empty());

    assertThat(volume.relativeDataDir(2)).isEqualTo(Path.of(relative));
    assertThat(volume.claim(2).getMetadata().getName()).isEqualTo("disk-etcd-2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "args: []",
        "args: [--data-dir=/database]",
        "args: [--data-dir=/data/../tmp]",
        "args: [--data-dir=/data/scratch/x]",
        "args: [--data-dir=/data/$HOSTNAME]"
      })
  void itIsNotGuessed(String container) {
    assertThatThrownBy(() -> DataVolume.of(pods(container), Optional.empty()).relativeDataDir(0))
        .isInstanceOf(ConditionException.class);
  }

  private static MemberPods pods(String container) {
    String yaml =
        """
        metadata: {name: etcd, namespace: shop}
        spec:
          selector: {matchLabels: {app: etcd}}
          volumeClaimTemplates: [{metadata: {name: disk}}]
          template:
            spec:
              containers:
                - {name: sidecar}
                - {volumeMounts: [{name: disk, mountPath: /data}, {name: tmp, mountPath: /data/scratch}], FIELDS}
        """;
    StatefulSet set =
        new KubernetesSerialization()
            .unmarshal(yaml.replace("FIELDS", container), StatefulSet.class);
    return new MemberPods(
        set,
        new EtcdClusterSpec.StatefulSetMembers("etcd", 2379, "http://{pod}:2380", Optional.empty()),
        EtcdContainer.of(set, source -> Optional.empty()));
  }
}
