package io.lodestone.operator.access;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.lodestone.operator.access.ObjectValues.Source;
import io.lodestone.operator.crd.EtcdClusterSpec.StatefulSetMembers;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Makes the StatefulSet {@code shop/kv}, whose headless Service is {@code peers}. */
abstract class PodFixture {
  static final String POD = "{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}";
  static final String BITNAMI = "{name: ETCD_ON_K8S, value: 'yes'}";

  final Map<Source, Map<String, String>> objects = new HashMap<>();
  String peerUrl = StatefulSetMembers.DEFAULT_PEER_URL;
  int port = StatefulSetMembers.DEFAULT_PORT;

  /** The source of the volume at {@code /files}. */
  String files = "emptyDir: {}";

  MemberPods pods(String containerFields) {
    String yaml =
        """
        metadata: {name: kv, namespace: shop}
        spec:
          replicas: 3
          serviceName: peers
          volumeClaimTemplates: [{metadata: {name: data}}]
          template:
            spec:
              volumes: [{name: files, FILES}]
              containers:
                - {name: sidecar, args: [--data-dir=/data/copy], volumeMounts: [{name: data, mountPath: /data}]}
                - {name: etcd, volumeMounts: [{name: data, mountPath: /data}, {name: files, mountPath: /files/}], FIELDS}
        """;
    StatefulSet set =
        new KubernetesSerialization()
            .unmarshal(
                yaml.replace("FILES", files).replace("FIELDS", containerFields.replace('\n', ' ')),
                StatefulSet.class);
    return new MemberPods(
        set,
        new StatefulSetMembers("kv", port, peerUrl, Optional.empty()),
        EtcdContainer.of(set, source -> Optional.ofNullable(objects.get(source))));
  }
}
